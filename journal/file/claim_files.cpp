#include "journal/file/claim_files.hpp"

#include <algorithm>
#include <optional>
#include <set>

#include "shoal/base/numbers.hpp"

namespace shoal::journal {

std::string ClaimFiles::directory_of(const ShardName& name) {
  return std::string(shards_directory) + "/" + name.type + "/" + std::to_string(name.shard.value);
}

std::string ClaimFiles::path(const std::string& directory, Epoch epoch) {
  return directory + "/" + std::to_string(epoch.value);
}

// Each process creates its type's directory before this check. If two processes add colliding names
// concurrently, the later check therefore sees both.
Result<void> ClaimFiles::check_number(const std::string& type) {
  SHOAL_TRY(types, storage_.list(shards_directory));
  for (const std::string& other : types) {
    if (other == type || type_number(other) != type_number(type)) continue;
    return error(ErrorCode::refused,
                 "the type names {} and {} have the same hash in the journal: rename one of them", type,
                 other);
  }
  return success();
}

Result<std::string> ClaimFiles::directory(const std::string& type, ShardId shard) {
  const std::string of_type = std::string(shards_directory) + "/" + type;
  if (!known_.contains(of_type)) {
    SHOAL_TRYV(storage_.make_directory(of_type));
    SHOAL_TRYV(storage_.sync_directory(shards_directory));
    SHOAL_TRYV(check_number(type));
    known_.insert(of_type);
  }
  const std::string of_shard = directory_of({type, shard});
  if (!known_.contains(of_shard)) {
    SHOAL_TRYV(storage_.make_directory(of_shard));
    SHOAL_TRYV(storage_.sync_directory(of_type));
    known_.insert(of_shard);
  }
  return of_shard;
}

Result<std::set<Epoch>> ClaimFiles::epochs(const std::string& directory) {
  SHOAL_TRY(names, storage_.list(directory));
  std::set<Epoch> epochs;
  for (const std::string& name : names) {
    if (const auto epoch = parse_number<std::uint64_t>(name)) epochs.insert(Epoch{*epoch});
  }
  return epochs;
}

Result<std::optional<FoundClaim>> ClaimFiles::read(const std::string& directory, Epoch epoch) {
  const std::string path = ClaimFiles::path(directory, epoch);
  auto file = storage_.open(path, Access::read);
  if (!file && file.error().code == ErrorCode::not_found) return std::optional<FoundClaim>();
  if (!file) return std::move(file).error();
  std::array<char, sector_bytes + 1> bytes;
  SHOAL_TRY(read, file.value()->read_at(0, bytes));
  auto claim = decode_claim({bytes.data(), read}, journal_);
  if (!claim) return error(claim.error().code, "{}: {}", path, claim.error().message);
  if (claim.value() && claim.value()->epoch != epoch) {
    return error(ErrorCode::refused, "{}: the file contains the claim of epoch {}", path,
                 claim.value()->epoch.value);
  }
  return std::optional<FoundClaim>({epoch, claim.value()});
}

// Claims are read from newest to oldest. The predecessor of a sealed claim was sealed earlier, so it is
// always found sealed.
Result<std::vector<FoundClaim>> ClaimFiles::read(const std::string& directory) {
  SHOAL_TRY(standing, epochs(directory));
  std::vector<FoundClaim> found;
  for (auto epoch = standing.rbegin(); epoch != standing.rend(); ++epoch) {
    SHOAL_TRY(claim, read(directory, *epoch));
    if (claim) found.push_back(*claim);
  }
  std::reverse(found.begin(), found.end());
  return found;
}

Result<std::unique_ptr<File>> ClaimFiles::create(const std::string& directory, Epoch epoch) {
  SHOAL_TRY(file, storage_.create(path(directory, epoch)));
  SHOAL_TRYV(storage_.sync_directory(directory));
  return file;
}

Result<void> ClaimFiles::seal(File& file, const Claim& claim) {
  SHOAL_TRYV(file.write_at(0, view_of(encode_claim(journal_, claim))));
  return file.datasync();
}

Result<void> ClaimFiles::seal_again(const std::string& directory, const Claim& claim) {
  SHOAL_TRY(file, storage_.open(path(directory, claim.epoch), Access::read_and_write));
  return seal(*file, claim);
}

Result<FenceCheck> ClaimFiles::check_fence(File& own, const std::string& next_path) {
  FenceCheck fence;
  SHOAL_TRY(next, storage_.exists(next_path));
  fence.next_claim_exists = next;
  SHOAL_TRY(stands, own.stands());
  fence.own_claim_exists = stands;
  return fence;
}

Result<std::set<Volume>> ClaimFiles::remove_before(const std::string& directory, Epoch epoch) {
  SHOAL_TRY(standing, epochs(directory));
  std::set<Volume> named;
  for (auto older = standing.begin(); older != standing.end() && *older < epoch; ++older) {
    const auto claim = read(directory, *older);
    if (claim && claim.value() && claim.value()->claim) named.insert(claim.value()->claim->volume);
    SHOAL_TRYV(storage_.remove(path(directory, *older)));
  }
  return named;
}

Result<std::vector<ShardName>> ClaimFiles::shards() {
  std::vector<ShardName> found;
  SHOAL_TRY(types, storage_.list(shards_directory));
  for (const std::string& type : types) {
    SHOAL_TRY(names, storage_.list(std::string(shards_directory) + "/" + type));
    for (const std::string& name : names) {
      if (const auto shard = parse_number<std::uint32_t>(name)) found.push_back({type, ShardId{*shard}});
    }
  }
  std::sort(found.begin(), found.end());
  return found;
}

Result<bool> ClaimFiles::has_claims_of(const LogMemory& memory) {
  for (const LogMemory::Remembered& known : memory.shards()) {
    if (known.epoch == Epoch{}) continue;
    const std::string directory = directory_of({known.log, known.shard});
    SHOAL_TRY(exists, storage_.exists(directory));
    SHOAL_TRY(found, exists ? read(directory) : Result<std::vector<FoundClaim>>(std::vector<FoundClaim>()));
    const auto is_recent = [&known](const FoundClaim& one) { return one.claim && one.epoch >= known.epoch; };
    if (std::ranges::none_of(found, is_recent)) return false;
  }
  return true;
}

Result<std::set<Volume>> ClaimFiles::named_volumes() {
  std::set<Volume> volumes;
  references_.clear();
  SHOAL_TRY(names, shards());
  for (const ShardName& name : names) {
    SHOAL_TRY(found, read(directory_of(name)));
    for (const FoundClaim& claim : found) {
      if (!claim.claim) continue;
      volumes.insert(claim.claim->volume);
      references_[claim.claim->volume].emplace_back(directory_of(name), claim.claim->epoch);
    }
  }
  return volumes;
}

Result<bool> ClaimFiles::is_still_named(Volume volume) {
  for (auto& references = references_[volume]; !references.empty(); references.pop_back()) {
    SHOAL_TRY(found, read(references.back().first, references.back().second));
    if (found && found->claim && found->claim->volume == volume) return true;
  }
  return false;
}

}  // namespace shoal::journal
