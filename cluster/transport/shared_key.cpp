#include "cluster/transport/shared_key.hpp"

#include <fmt/core.h>
#include <unistd.h>

#include <optional>

#include "cluster/transport/socket_peer.hpp"

namespace shoal::transport {
namespace {

// The identities that ZeroMQ assigns begin with a zero byte.
constexpr std::string_view identity_prefix = "key-";

// The addresses make a proof worthless on any other connection, and the prover's side prevents its
// reflection.
std::optional<std::string> statement_of(Side prover, const ConnectionEnd& end) {
  std::optional<SocketEnd> connector = local_end(end.descriptor);
  std::optional<SocketEnd> listener = remote_end(end.descriptor);
  if (!connector || !listener) return std::nullopt;
  if (end.side == Side::listener) connector.swap(listener);
  return fmt::format("{} {} {} {}", prover == Side::connector ? "connector" : "listener", connector->text(),
                     listener->text(), end.identity);
}

}  // namespace

std::string SharedKey::new_identity() { return std::string(identity_prefix) + random_hex(); }

bool SharedKey::is_announced_by(std::string_view identity) { return identity.starts_with(identity_prefix); }

std::string SharedKey::prove(const ConnectionEnd& end) const {
  const std::optional<std::string> statement = statement_of(end.side, end);
  return statement ? authenticate(secret, *statement) : "";
}

Result<void> SharedKey::check_proof(const ConnectionEnd& end, std::string_view proof) const {
  const auto statement = statement_of(end.side == Side::connector ? Side::listener : Side::connector, end);
  if (!statement) return error(ErrorCode::refused, "the connection has ended");
  if (is_authentic(secret, *statement, proof)) return success();
  return error(ErrorCode::refused,
               "it does not have the key in {}, or the connection is forwarded: start all hosts as one user "
               "with one home directory, or set cluster.key_file and cluster.allow_list on all of them",
               file.string());
}

Result<void> SharedKey::check_keyless(int descriptor) const {
  if (is_required())
    return error(ErrorCode::refused,
                 "it has no key, which the cluster's version requires: upgrade that host");
  const std::optional<std::uint32_t> uid = peer_user(descriptor);
  if (uid == ::geteuid() && !is_ambiguous_user(*uid)) return success();
  return error(
      ErrorCode::refused,
      "it has no key, and is not known to run as user {}: upgrade all hosts together and start them as "
      "one user, or set cluster.key_file and cluster.allow_list on all of them",
      ::geteuid());
}

}  // namespace shoal::transport
