#include "cluster/transport/transport.hpp"

#include <algorithm>
#include <utility>

#include "cluster/transport/transport_loop.hpp"
#include "shoal/base/assert.hpp"
#include "shoal/base/trusted_path.hpp"

namespace shoal::transport {

namespace {

bool is_local(std::string_view endpoint) {
  if (endpoint.starts_with("ipc://")) return true;
  constexpr std::string_view tcp = "tcp://";
  if (!endpoint.starts_with(tcp)) return false;
  endpoint.remove_prefix(tcp.size());
  const std::string_view host = endpoint.substr(0, endpoint.rfind(':'));
  return host == "localhost" || host == "[::1]" || host == "::1" ||
         (host.starts_with("127.") &&
          std::ranges::all_of(host, [](char c) { return c == '.' || (c >= '0' && c <= '9'); }));
}

bool binds_all_addresses(std::string_view endpoint) {
  const std::string_view host = endpoint.substr(0, endpoint.rfind(':'));
  return host == "tcp://*" || host == "tcp://0.0.0.0" || host == "tcp://[::]";
}

Result<void> check_names(const Options& options) {
  const auto is_name = [](const std::string& name) { return !name.empty() && name.size() <= name_bytes_max; };
  if (is_name(options.self.name) && is_name(options.cluster_name) &&
      options.self.address.size() <= name_bytes_max) {
    return success();
  }
  return error(ErrorCode::bad_config,
               "the cluster name and the node name must have 1 to {0} bytes, and the address at most {0}",
               name_bytes_max);
}

Result<AllowList> read_allow_list(const Options& options) {
  const Security& security = *options.security;
  auto read = AllowList::read(security.allow_list);
  if (!read) return error(ErrorCode::bad_config, "the allow list {}", read.error().message);
  if (const Result<void> trusted = check_trusted_path(security.allow_list); !trusted) {
    return error(ErrorCode::bad_config, "the allow list {} is refused: {}", security.allow_list.string(),
                 trusted.error().message);
  }
  AllowList list = std::move(read).value();
  const AllowedNode* self = list.find(security.own.public_key);

  if (self == nullptr) {
    return error(ErrorCode::bad_config,
                 "the allow list {0} lacks this node's own key: run `shoal key allow {0} {1} {2}`",
                 security.allow_list.string(), options.self.name, to_hex(security.own.public_key));
  }
  if (!self->covers(options.self.name)) {
    return error(
        ErrorCode::bad_config,
        "the allow list {} assigns this node's key to '{}', but this node is '{}': correct one of them",
        security.allow_list.string(), self->name, options.self.name);
  }
  return list;
}

// Returns the allowed keys. The list is empty if the nodes use no keys.
Result<AllowList> check_options(const Options& options) {
  if (!options.security && !is_local(options.bind)) {
    return error(ErrorCode::bad_config,
                 "{} can be reached from other machines and needs keys: create one for each node with 'shoal "
                 "key generate' and allow each with 'shoal key allow', or bind 127.0.0.1",
                 options.bind);
  }
  if (options.self.address.empty() && binds_all_addresses(options.bind)) {
    return error(
        ErrorCode::bad_config,
        "{} does not tell other nodes how to reach this one: configure the address HOST:PORT that they use",
        options.bind);
  }
  SHOAL_TRYV(check_names(options));
  return options.security ? read_allow_list(options) : AllowList();
}

}  // namespace

// Binds an ephemeral port to check that the machine has the address, because a running node may hold the
// configured port.
Result<void> Transport::check(const Options& options) {
  SHOAL_TRYV(check_options(options));
  ZeroMq zeromq(1);
  Socket listener = zeromq.listener({}, nullptr);
  const auto bound = listener.bind(options.bind.substr(0, options.bind.rfind(':')) + ":0");
  if (bound) return success();
  return error(ErrorCode::bad_config, "{}: use an address of this machine", bound.error().message);
}

Result<std::unique_ptr<Transport>> Transport::start(Options options, Hooks hooks) {
  SHOAL_TRY(allow_list, check_options(options));
  SHOAL_ASSERT(options.self.uid != cluster::Uid{});
  SHOAL_TRY(loop, TransportLoop::start(std::move(options), std::move(hooks), std::move(allow_list)));
  return std::unique_ptr<Transport>(new Transport(std::move(loop)));
}

Transport::Transport(std::unique_ptr<TransportLoop> loop) : loop_(std::move(loop)) {}

Transport::~Transport() { stop(); }

const Node& Transport::self() const { return loop_->options().self; }

const std::string& Transport::bound_address() const { return loop_->bound_address(); }

std::shared_ptr<Link> Transport::link(const std::string& address) { return loop_->link(address); }

Result<void> Transport::send(const std::string& address, Channel channel, std::string_view message,
                             cluster::Uid to) {
  const std::shared_ptr<Link> link = loop_->link(address);
  if (!link) return error(ErrorCode::overloaded, "");
  Batch batch(channel);
  batch.add(message);
  return link->send(batch, to);
}

void Transport::introduce(const std::string& address, const std::string& name) {
  loop_->introduce(address, name);
}

Resolution Transport::resolve(const std::string& address) { return loop_->resolve(address); }

void Transport::forget(const std::string& address) { loop_->forget(address); }

void Transport::take(Channel channel, std::vector<Received>& received) { loop_->take(channel, received); }

void Transport::take_life_signs(std::vector<LifeSign>& signs) { loop_->take_life_signs(signs); }

void Transport::take_changes(std::vector<Change>& changes) { loop_->take_changes(changes); }

Result<void> Transport::reload_allow_list() {
  if (!loop_->options().security) return success();
  SHOAL_TRY(list, read_allow_list(loop_->options()));
  loop_->allow(std::move(list));
  return success();
}

Counters Transport::counters() const { return loop_->counters(); }

std::vector<LinkStatus> Transport::links() const {
  std::vector<LinkStatus> statuses;
  for (const auto& link : loop_->links()) {
    LinkStatus status{link->address(), link->is_connected(), {}};
    for (const Channel channel : all_channels)
      status.waiting_bytes[index_of(channel)] = link->waiting_bytes(channel);
    statuses.push_back(std::move(status));
  }
  return statuses;
}

void Transport::stop(std::int64_t linger_ms) { loop_->stop(linger_ms); }

Result<void> check_speaker(const Received& received, cluster::Uid claimed) {
  if (received.from->uid == claimed) return success();
  return error(ErrorCode::refused, "'{}' at {} (uid {}) sent a message in the name of uid {}",
               received.from->name, received.from->address, received.from->uid.value, claimed.value);
}

}  // namespace shoal::transport
