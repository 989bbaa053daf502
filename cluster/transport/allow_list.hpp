#pragma once
// An AllowList holds the public keys that a node admits. All nodes use the same file, with one line per key:
//
//   64HEX NODE-NAME [HOST:PORT]
//
// The address is needed for nodes that other nodes know only by address, especially seeds. A node has two
// lines while its key is being rotated. A name that ends in `*` is a pattern: it gives one key to all nodes
// whose names have that prefix, and has no address. Empty lines and lines that begin with `#` are ignored. An
// AllowList is not thread-safe.

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/transport/keys.hpp"
#include "shoal/base/result.hpp"

namespace shoal::transport {

struct AllowedNode {
  bool is_pattern() const { return name.ends_with('*'); }
  // Whether the holder of the key may use that name.
  bool covers(std::string_view node_name) const {
    return is_pattern() ? node_name.starts_with(std::string_view(name).substr(0, name.size() - 1))
                        : node_name == name;
  }

  PublicKey key;
  std::string name;
  std::string address;  // HOST:PORT; empty if the address is not fixed
  friend bool operator==(const AllowedNode&, const AllowedNode&) = default;
};

// The nodes that may connect, and the keys to expect at each address.
class AllowList {
 public:
  AllowList() = default;
  // Fails with not_found, or with bad_config and the file and line of the problem.
  static Result<AllowList> read(const std::filesystem::path& path);
  // Like `read`, but parses `text`. `path` is used in error messages.
  static Result<AllowList> parse(std::string_view text, const std::filesystem::path& path);

  // Fails with bad_config for a duplicate key, an address that belongs to another name, whitespace in a
  // name or address, or an invalid pattern.
  Result<void> add(AllowedNode node);

  // Returns null if the key is not allowed.
  const AllowedNode* find(const PublicKey& key) const;
  // Returns the keys of the node that is listed at `address`, or else the keys of the node `name`, which may
  // be empty or `any_node`. A node whose name is unknown may have the key of any pattern. Later lines come
  // first, because a new key is appended after the old key.
  std::vector<PublicKey> keys_for(std::string_view address, std::string_view name) const;
  // Returns the name that is listed for an address, or an empty string.
  std::string_view owner_of(std::string_view address) const;
  const std::vector<AllowedNode>& nodes() const { return nodes_; }

 private:
  std::vector<AllowedNode> nodes_;  // in file order
};

// Adds a line, or replaces the line with the same key, creating the file if necessary. Comments and order are
// preserved. The file is replaced atomically.
Result<void> allow(const std::filesystem::path& path, const AllowedNode& node);
// Removes the line of a key. Fails with not_found if the key is not listed.
Result<void> revoke(const std::filesystem::path& path, const PublicKey& key);

}  // namespace shoal::transport
