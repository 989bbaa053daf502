#include "host/management/routes/routes.hpp"

namespace shoal::management {

Routes::Routes(HostApi& host, RouteOptions options) : Router(host, std::move(options)) {
  const auto add_section = [&](std::string_view name, void (*add_routes)(Router&, HostApi&)) {
    begin_section(name);
    add_routes(*this, host);
  };
  add_section("Health", add_health_routes);
  add_why_route(*this, host);
  add_section("Entities", add_entity_routes);
  add_listing_route(*this, host);
  add_turns_route(*this, host);
  add_edit_routes(*this, host);
  add_section("Dead letters", add_dead_letter_routes);
  add_section("Types", add_type_routes);
  add_blockage_routes(*this, host);
  add_section("Sources", add_source_routes);
  add_section("Journal", add_journal_routes);
  add_section("Application", add_application_routes);
  add_section("Modules", add_module_routes);
  add_section("Shards", add_shard_routes);
  add_section("Strategies", add_strategy_routes);
  add_section("Cluster", add_cluster_routes);
  add_section("Overview", add_overview_routes);
  add_section("Akka Management", add_akka_routes);
}

}  // namespace shoal::management
