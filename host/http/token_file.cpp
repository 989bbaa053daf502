#include "host/http/token_file.hpp"

#include <fcntl.h>
#include <sodium.h>
#include <sys/file.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <set>
#include <span>
#include <utility>

#include "cluster/transport/key_file.hpp"
#include "cluster/transport/keys.hpp"
#include "shoal/base/descriptor.hpp"
#include "shoal/base/files.hpp"
#include "shoal/base/numbers.hpp"
#include "shoal/base/shell_word.hpp"
#include "shoal/base/trusted_path.hpp"
#include "shoal/detail/iso_time.hpp"
#include "shoal/detail/names.hpp"

namespace shoal::management {
namespace {

constexpr std::string_view token_prefix = "shoal_";
constexpr std::string_view token_digits = "0123456789abcdef";
constexpr std::string_view expiry_prefix = "expires=";
constexpr std::string_view rate_prefix = "rate=";
constexpr std::size_t token_bytes = 32;
constexpr std::size_t masked_digits_min = 16;
// The hash of 32 random bytes is no secret, and the host often runs as another user than `shoal token add`.
constexpr mode_t token_file_mode = 0644;
constexpr const char* token_name_rule =
    "a token's name starts with a letter, and has at most 64 letters, digits, '_', '.' and '-'";

using TokenBytes = std::array<unsigned char, token_bytes>;

std::string token_hex(const TokenBytes& bytes) {
  std::string hex(2 * token_bytes, '\0');
  sodium_bin2hex(hex.data(), hex.size() + 1, bytes.data(), bytes.size());
  return hex;
}

std::string token_hash(std::string_view token) {
  TokenBytes hash{};
  crypto_generichash(hash.data(), hash.size(), reinterpret_cast<const unsigned char*>(token.data()),
                     token.size(), nullptr, 0);
  return token_hex(hash);
}

// Comparing with the canonical text rejects the other forms that IsoTimeParser accepts.
Result<void> parse_token_expiry(std::string_view text, Caller& caller) {
  if (const auto time = shoal::detail::IsoTimeParser::parse(text); time && !caller.expiry) {
    caller.expiry = std::chrono::sys_seconds(std::chrono::seconds(time->seconds));
    if (caller.expiry_text() == text) return success();
  }
  return error(ErrorCode::bad_config,
               "a token has at most one expiry, of the form expires=2027-03-01T00:00:00Z");
}

Result<TokenEntry> parse_token_line(const transport::FileLine& line) {
  if (line.words.size() < 3) return error(ErrorCode::bad_config, "the line is not NAME HASH RIGHT…");
  if (!shoal::detail::is_message_name(line.words[0])) return error(ErrorCode::bad_config, token_name_rule);
  const std::string_view hash = line.words[1];
  if (hash.size() != 2 * token_bytes || hash.find_first_not_of(token_digits) != std::string_view::npos) {
    return error(ErrorCode::bad_config,
                 "the second word is not a hash of 64 hexadecimal digits: create tokens with "
                 "'shoal token add NAME --file FILE --allow RIGHT'");
  }
  TokenEntry entry{line.number, std::string(hash), {std::string(line.words[0]), {}}};
  for (const std::string_view word : std::span(line.words).subspan(2)) {
    if (word.starts_with(expiry_prefix) && !entry.caller.grants.empty()) {
      SHOAL_TRYV(parse_token_expiry(word.substr(expiry_prefix.size()), entry.caller));
    } else if (word.starts_with(rate_prefix) && !entry.caller.grants.empty()) {
      entry.caller.rate = parse_number<std::uint32_t>(word.substr(rate_prefix.size())).value_or(0);
      if (entry.caller.rate == 0) return error(ErrorCode::bad_config, "a rate has the form rate=100");
    } else {
      SHOAL_TRY(grant, Grant::parse(word));
      entry.caller.grants.push_back(std::move(grant));
    }
  }
  return entry;
}

using TokenEdit = std::function<Result<std::string>(const std::string& text, const std::vector<TokenEntry>&)>;

// The directory is locked, because the file itself is replaced.
Result<void> edit_tokens(const std::filesystem::path& given, const TokenEdit& edit) {
  std::error_code failure;
  const auto path = std::filesystem::weakly_canonical(std::filesystem::absolute(given), failure);
  const Descriptor directory(::open(path.parent_path().c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (directory.number() < 0 || ::flock(directory.number(), LOCK_EX) != 0)
    return error(ErrorCode::not_found, "the directory of {} does not exist or is not readable",
                 given.string());
  struct stat before {};
  const bool exists = ::stat(path.c_str(), &before) == 0;
  const mode_t mode = exists ? before.st_mode & ACCESSPERMS : token_file_mode;
  SHOAL_TRY(former, exists ? transport::read_key_file(path) : std::string());
  SHOAL_TRY(entries, parse_tokens(former, path));
  SHOAL_TRY(text, edit(former, entries));
  if (text.size() > transport::key_file_bytes_max)
    return error(ErrorCode::refused, "{} would exceed 1 MiB: remove unused tokens first", path.string());
  SHOAL_TRYV(replace_file(path, text, mode));
  // A host that could no longer read the file would keep accepting a removed token.
  const bool needs_owner = exists && (mode & S_IROTH) == 0;
  if (exists && ::chown(path.c_str(), before.st_uid, before.st_gid) != 0 && needs_owner) {
    return error(ErrorCode::failed, "{} was changed, but lost its owner: run 'chown {}:{} {}'", path.string(),
                 before.st_uid, before.st_gid, shell_word(path.string()));
  }
  return success();
}

}  // namespace

Result<std::vector<TokenEntry>> parse_tokens(std::string_view text, const std::filesystem::path& path) {
  std::vector<TokenEntry> entries;
  std::set<std::string> hashes;
  for (const transport::FileLine& line : transport::lines_of(text)) {
    Result<TokenEntry> entry = parse_token_line(line);
    if (!entry) return transport::line_error(path, line.number, entry.error().message);
    if (!hashes.insert(entry.value().hash).second)
      return transport::line_error(path, line.number,
                                   "an earlier line has the same token: remove one of them");
    entries.push_back(std::move(entry).value());
  }
  return entries;
}

Result<std::vector<TokenEntry>> read_tokens(const std::filesystem::path& path) {
  const Result<std::string> file = transport::read_key_file(path);
  if (!file && file.error().code == ErrorCode::not_found) {
    return error(ErrorCode::bad_config,
                 "the token file {0} does not exist: create it with 'shoal token add NAME --file {0} --allow "
                 "RIGHT'",
                 path.string());
  }
  if (!file) return error(ErrorCode::bad_config, "the token file {}", file.error().message);
  if (const Result<void> trusted = check_trusted_path(path); !trusted) {
    return error(ErrorCode::bad_config, "the token file {} is refused: {}", path.string(),
                 trusted.error().message);
  }
  return parse_tokens(file.value(), path);
}

Result<std::string> add_token(const std::filesystem::path& path, const Caller& caller) {
  if (!shoal::detail::is_message_name(caller.name))
    return error(ErrorCode::invalid_argument, token_name_rule);
  if (caller.grants.empty()) return error(ErrorCode::invalid_argument, "a token needs at least one right");
  std::string token = generate_token();
  std::string line = caller.name + " " + token_hash(token);
  for (const Grant& grant : caller.grants) line += " " + grant.text();
  if (caller.expiry) line += fmt::format(" {}{}", expiry_prefix, caller.expiry_text());
  if (caller.rate > 0) line += fmt::format(" {}{}", rate_prefix, caller.rate);
  SHOAL_TRYV(edit_tokens(path, [&](const std::string& text, const auto&) -> Result<std::string> {
    return text + (text.empty() || text.ends_with('\n') ? "" : "\n") + line + "\n";
  }));
  return token;
}

Result<std::size_t> remove_tokens(const std::filesystem::path& path, std::string_view name,
                                  std::size_t keep) {
  std::vector<std::size_t> removed;
  const auto edit = [&](std::string_view text,
                        const std::vector<TokenEntry>& entries) -> Result<std::string> {
    for (const TokenEntry& entry : entries) {
      if (entry.caller.name == name) removed.push_back(entry.line);
    }
    if (removed.empty()) {
      return error(ErrorCode::not_found, "{0} has no token named '{1}': see 'shoal token list --file {0}'",
                   path.string(), mask_tokens(std::string(name)));
    }
    removed.resize(removed.size() - std::min(keep, removed.size()));
    std::string kept;
    for (std::size_t number = 1; !text.empty(); ++number) {
      const std::string_view line = text.substr(0, std::min(text.find('\n'), text.size() - 1) + 1);
      if (!std::ranges::binary_search(removed, number)) kept += line;
      text.remove_prefix(line.size());
    }
    return kept;
  };
  SHOAL_TRYV(edit_tokens(path, edit));
  return removed.size();
}

std::string generate_token() { return std::string(token_prefix) + transport::random_hex(); }

bool is_generated_token(std::string_view text) {
  return text.starts_with(token_prefix) && text.size() == token_prefix.size() + 2 * token_bytes &&
         text.find_first_not_of(token_digits, token_prefix.size()) == std::string_view::npos;
}

std::string_view bearer_token(std::string_view authorization) {
  constexpr std::string_view scheme = "bearer ";
  if (authorization.size() <= scheme.size() ||
      ::strncasecmp(authorization.data(), scheme.data(), scheme.size()) != 0)
    return {};
  return authorization.substr(
      std::min(authorization.find_first_not_of(' ', scheme.size()), authorization.size()));
}

// Digits without a prefix are kept, because many entity ids are hashes.
std::string mask_tokens(std::string text) {
  for (const std::string_view prefix : {token_prefix, {"shoal%5F"}, {"shoal%5f"}}) {
    for (std::size_t at = text.find(prefix); at != std::string::npos; at = text.find(prefix, at)) {
      at += prefix.size();
      const std::size_t digits = std::min(text.find_first_not_of(token_digits, at), text.size()) - at;
      if (digits >= masked_digits_min) text.replace(at, digits, "***");
    }
  }
  return text;
}

Result<std::shared_ptr<TokenFile>> TokenFile::open(std::filesystem::path path) {
  if (sodium_init() < 0) return error(ErrorCode::failed, "libsodium cannot be initialized");
  auto file = std::make_shared<TokenFile>(std::move(path));
  SHOAL_TRYV(file->refresh());
  return file;
}

Result<void> TokenFile::refresh() {
  SHOAL_TRY(entries, read_tokens(path_));
  decltype(by_hash_) by_hash;
  for (TokenEntry& entry : entries)
    by_hash.emplace(std::move(entry.hash), std::make_shared<const Caller>(std::move(entry.caller)));
  const std::lock_guard lock(mutex_);
  by_hash_.swap(by_hash);
  return success();
}

std::shared_ptr<const Caller> TokenFile::authenticate(std::string_view authorization) const {
  std::shared_ptr<const Caller> caller = identify(authorization);
  if (!caller || !caller->has_expired()) return caller;
  const std::lock_guard lock(mutex_);
  expired_caller_ = std::move(caller);
  expired_call_at_ = std::chrono::steady_clock::now();
  return nullptr;
}

std::shared_ptr<const Caller> TokenFile::expired_caller(std::chrono::steady_clock::time_point since) const {
  const std::lock_guard lock(mutex_);
  return expired_call_at_ >= since ? expired_caller_ : nullptr;
}

// The lookup's timing depends only on the token's hash, which tells an attacker nothing about a valid token.
std::shared_ptr<const Caller> TokenFile::identify(std::string_view authorization) const {
  const std::string_view token = bearer_token(authorization);
  if (token.empty()) return nullptr;
  const std::string hash = token_hash(token);
  const std::lock_guard lock(mutex_);
  const auto found = by_hash_.find(hash);
  return found == by_hash_.end() ? nullptr : found->second;
}

}  // namespace shoal::management
