#include "host/api/cluster_status.hpp"

namespace shoal::management {

void describe(Fields& fields, ChannelTraffic& traffic) {
  fields.name("Channel", "The traffic between this host and others on one channel.");
  fields.add("channel", traffic.channel, "The name of the channel.").label("channel");
  fields.add("messages_out", traffic.messages_out, "Messages sent to other hosts.")
      .counter("shoal_cluster_messages_sent_total");
  fields.add("messages_in", traffic.messages_in, "Messages received from other hosts.")
      .counter("shoal_cluster_messages_received_total");
  fields.add("bytes_out", traffic.bytes_out, "The size of the messages sent.")
      .counter("shoal_cluster_sent_bytes_total");
  fields.add("bytes_in", traffic.bytes_in, "The size of the messages received.")
      .counter("shoal_cluster_received_bytes_total");
}

void describe(Fields& fields, ClusterStatus& cluster) {
  fields.name("ClusterStatus",
              "This host's view of the cluster, and its connections. Absent on a standalone host.");
  std::map<std::string, std::uint64_t> members{{"Joining", 0}, {"WeaklyUp", 0}, {"Up", 0},
                                               {"Leaving", 0}, {"Exiting", 0},  {"Down", 0}};
  std::uint64_t unreachable = 0;
  for (const ClusterMember& member : cluster.view.members) {
    ++members[member.status];
    if (!member.is_reachable) ++unreachable;
  }
  fields.add("name", cluster.view.cluster, "The name of the cluster.");
  fields.add("address", cluster.view.self.address, "This host's cluster address.");
  fields.add("status", cluster.view.self.status, "This host's member status.")
      .one_of({"Joining", "WeaklyUp", "Up", "Leaving", "Exiting", "Down", "Removed"});
  fields
      .add("converged", cluster.view.is_converged,
           "Whether all reachable members have the same view of the cluster.")
      .gauge("shoal_cluster_converged");
  fields.add("leader", cluster.view.leader, "The address of the leader, or null if there is none.")
      .null_if_empty();
  fields.add_computed("members", members, "Members of the cluster, by status.")
      .gauge("shoal_cluster_members")
      .by("status");
  fields.add_computed("unreachable", unreachable, "Members that are unreachable.")
      .gauge("shoal_cluster_unreachable_members");
  fields.add("channels", cluster.channels, "The traffic of each channel.");
  fields.add("dropped", cluster.dropped, "Messages between hosts that were dropped, by reason.")
      .counter("shoal_cluster_messages_dropped_total")
      .by("reason");
  fields.add("connections", cluster.connections, "Open outbound connections to other hosts.")
      .gauge("shoal_cluster_connections");
  fields.add("connections_made_total", cluster.connections_made, "Connections established.")
      .counter("shoal_cluster_connections_made_total");
  fields.add("connections_lost_total", cluster.connections_lost, "Connections that closed unexpectedly.")
      .counter("shoal_cluster_connections_lost_total");
  fields.add("connections_failed_total", cluster.connections_failed, "Connection attempts that failed.")
      .counter("shoal_cluster_connections_failed_total");
  fields
      .add("strangers_refused_total", cluster.strangers_refused,
           "Inbound connections rejected for an invalid hello, an unknown key or a failed handshake.")
      .counter("shoal_cluster_strangers_refused_total");
}

void describe(Fields& fields, TypeStrategy& type) {
  fields.name("Strategy", "The shard allocation strategy of a type.");
  fields.add_metric_only(type.type).label("type");
  fields.add_metric_only(type.strategy).label("strategy");
  fields.add_metric_only(1, "Always 1. The label names the type's strategy.")
      .gauge("shoal_sharding_strategy_info");
  fields.add_metric_only(type.is_paused, "Whether rebalancing is paused.")
      .gauge("shoal_sharding_paused")
      .without_label("strategy");
}

void describe(Fields& fields, DroppedAnswers& dropped) {
  fields.name("StrategyFailures", "Failures of allocation strategies while this host was the coordinator.");
  fields.add_metric_only(dropped.type).label("type");
  fields.add_metric_only(dropped.strategy).label("strategy");
  fields.add_metric_only(dropped.fault).label("fault");
  fields
      .add_metric_only(dropped.count,
                       "Calls of a strategy that failed, timed out or returned an invalid allocation.")
      .counter("shoal_sharding_strategy_failures_total");
}

void describe(Fields& fields, TypeStandbys& standbys) {
  fields.name("Standbys", "The shards of a durable type for which this host is a standby.");
  fields.add_metric_only(standbys.type).label("type");
  fields.add_metric_only(standbys.shards, "Shards for which this host is a standby, by the reader's state.")
      .gauge("shoal_standby_shards")
      .by("state");
  fields.add_metric_only(standbys.lag_bytes, "How much of their logs this host's standbys have not read.")
      .gauge("shoal_standby_lag_bytes");
}

void describe(Fields& fields, ShardingStatus& sharding) {
  fields.name("ShardingStatus",
              "Shard allocation, and the messages between this host and others. Absent until the host has "
              "joined a cluster.");
  fields.add("coordinator", sharding.coordinator, "The name of the coordinator, or null if none is known.")
      .null_if_empty();
  fields.add("shards_here", sharding.shards_here, "Shards on this host, by phase.")
      .gauge("shoal_sharding_shards")
      .by("phase");
  fields.add("shards_homeless", sharding.shards_homeless, "Shards in the cluster that have no home.")
      .gauge("shoal_sharding_homeless_shards");
  fields.add("shards_moving", sharding.shards_moving, "Shards in the cluster that are being handed over.")
      .gauge("shoal_sharding_moving_shards");
  fields.add("moves", sharding.moves, "Shards allocated to this host, by cause.")
      .counter("shoal_sharding_moves_total")
      .by("cause");
  fields.add("messages_sent_total", sharding.sent_total, "Tells and asks sent to other hosts.")
      .counter("shoal_sharding_messages_sent_total");
  fields.add("messages_received_total", sharding.received_total, "Tells and asks received from other hosts.")
      .counter("shoal_sharding_messages_received_total");
  fields
      .add("messages_held_total", sharding.held_total,
           "Tells and asks that were buffered until their shard had a home.")
      .counter("shoal_sharding_messages_held_total");
  fields
      .add("messages_held_bytes", sharding.held_bytes,
           "The size of the tells and asks that are waiting for a home or for another host.")
      .gauge("shoal_sharding_held_bytes");
  fields
      .add("messages_returned_total", sharding.returned_total,
           "Tells and asks returned by a host that no longer owns their shard.")
      .counter("shoal_sharding_messages_returned_total");
  fields
      .add("messages_refused_total", sharding.refused_total,
           "Tells and asks rejected because a buffer was full or their shard had no home.")
      .counter("shoal_sharding_messages_refused_total");
  fields
      .add("messages_in_doubt_total", sharding.in_doubt_total,
           "Tells and asks with an unknown outcome, because their shard's home was lost.")
      .counter("shoal_sharding_messages_in_doubt_total");
  fields
      .add("bad_frames_total", sharding.bad_frames_total,
           "Malformed or invalid frames received from other hosts.")
      .counter("shoal_sharding_bad_frames_total");
  fields.add_metric_only(sharding.strategies);
  fields.add_metric_only(sharding.strategy_failures);
  fields.add_metric_only(sharding.standbys);
}

}  // namespace shoal::management
