#include <filesystem>
#include <iostream>
#include <utility>

#include "cluster/transport/allow_list.hpp"
#include "cluster/transport/keys.hpp"
#include "host/command/command_line.hpp"
#include "host/command/output/report.hpp"
#include "host/process/exit_code.hpp"

namespace shoal::command {
namespace {

// Accepts 64 hexadecimal digits, or the path of a file with a key pair.
Result<transport::PublicKey> read_key(const std::string& text, const std::filesystem::path& directory) {
  if (const auto key = transport::key_from_hex(text)) return *key;
  std::error_code ignored;
  if (!std::filesystem::exists(directory / text, ignored)) {
    return error(ErrorCode::invalid_argument,
                 "'{}' is neither a public key (64 hexadecimal digits) nor a file with a key pair", text);
  }
  SHOAL_TRY(pair, transport::read_key_pair(directory / text));
  return pair.public_key;
}

int print(const transport::PublicKey& key) {
  std::cout << transport::to_hex(key) << '\n';
  return process::exit_ok;
}

// Adds the new key with the name and address of the old one.
Result<void> allow_too(const std::filesystem::path& list, const transport::PublicKey& old_key,
                       const transport::PublicKey& new_key) {
  SHOAL_TRY(allowed, transport::AllowList::read(list));
  const transport::AllowedNode* node = allowed.find(old_key);
  if (node == nullptr) {
    return error(ErrorCode::not_found,
                 "the allow list {} does not contain the key {}: add the new key with 'shoal key allow'",
                 list.string(), transport::to_hex(old_key));
  }
  return transport::allow(list, {new_key, node->name, node->address});
}

constexpr const char* allow_list_footer = "Hosts reload the list on SIGHUP. Give all hosts the same list.";

void add_key_generate(const Command& command) {
  auto& file = command.state<std::filesystem::path>();
  command.option("file", file, "The file to create").required();
  command.action([&, command]() -> Exit {
    const transport::KeyPair pair = transport::generate_key_pair();
    SHOAL_TRYV(transport::write_key_pair(command.process().working_directory / file, pair));
    report(fmt::format("next: run 'shoal key allow LIST NAME {}', and copy the list to all hosts",
                       file.string()));
    return print(pair.public_key);
  });
}

void add_key_allow(const Command& command) {
  auto& list = command.state<std::filesystem::path>();
  auto& node = command.state<transport::AllowedNode>();
  auto& text = command.state<std::string>();
  command.option("list", list, "The allow list; created if it does not exist").required();
  command.option("name", node.name, "The host's node.name, or a prefix and '*' for hosts that share the key")
      .required();
  command.option("key", text, "Its public key, or the file of its key pair").required();
  command.option("--address", node.address, "Its address; required for a seed").form("HOST:PORT");
  command.footer(allow_list_footer);
  command.action([&, command]() -> Exit {
    const std::filesystem::path& directory = command.process().working_directory;
    SHOAL_TRY(key, read_key(text, directory));
    SHOAL_TRYV(transport::allow(directory / list, {key, node.name, node.address}));
    return print(key);
  });
}

void add_key_revoke(const Command& command) {
  auto& list = command.state<std::filesystem::path>();
  auto& text = command.state<std::string>();
  command.option("list", list, "The allow list").required();
  command.option("key", text, "The public key").required();
  command.footer(allow_list_footer);
  command.action([&, command]() -> Exit {
    const std::filesystem::path& directory = command.process().working_directory;
    SHOAL_TRY(key, read_key(text, directory));
    SHOAL_TRYV(transport::revoke(directory / list, key));
    return print(key);
  });
}

void add_key_rotate(const Command& command) {
  auto& file = command.state<std::filesystem::path>();
  auto& list = command.state<std::filesystem::path>();
  command.option("file", file, "The file of the host's key pair").required();
  command.option("--allow-list", list, "Also add the new key to this list, which must contain the old one");
  command.footer(allow_list_footer);
  command.action([&, command]() -> Exit {
    const std::filesystem::path& directory = command.process().working_directory;
    SHOAL_TRY(old_pair, transport::read_key_pair(directory / file));
    const transport::KeyPair pair = transport::generate_key_pair();
    if (!list.empty()) SHOAL_TRYV(allow_too(directory / list, old_pair.public_key, pair.public_key));
    SHOAL_TRYV(transport::replace_key_pair(directory / file, pair));
    report(fmt::format(
        "next: copy the list with both keys to all hosts, send them SIGHUP, restart this host, then run "
        "'shoal key revoke LIST {}'",
        transport::to_hex(old_pair.public_key)));
    return print(pair.public_key);
  });
}

}  // namespace

void add_key_commands(const Command& root) {
  const Command key = root.group("key", "Manage host keys and the allow list");
  add_key_generate(key.add("generate", "Generate a host's key pair and print the public key"));
  add_key_allow(key.add("allow", "Add a key to an allow list"));
  add_key_revoke(key.add("revoke", "Remove a key from an allow list"));
  add_key_rotate(key.add("rotate", "Replace a host's key pair, and keep the old one as a backup"));
}

}  // namespace shoal::command
