// The handlers that pause, resume and seek sources.

#include "host/api/sources.hpp"

#include "host/features/repair/routes/repair_routes.hpp"
#include "host/http/coordinator_call.hpp"
#include "host/http/forwarding.hpp"

namespace shoal::management {
namespace {

struct SourceHost {
  SourcesApi& sources;
  ShardsApi& shards;
};

// Omits the entries NAME@STREAM, which let a pause follow a renamed source.
SourceNames names_among(std::vector<std::string> entries) {
  std::erase_if(entries, [](const std::string& entry) { return entry.find('@') != std::string::npos; });
  return {std::move(entries)};
}

// The names are checked by the host that the client has called, since the coordinator may have other sources.
Handling change_pause(const SourceHost& host, const sharding::SourcesRequest& request,
                      const RouteCall& call) {
  if (request.sources.empty())
    return call.refuse(error(ErrorCode::invalid_argument, "name at least one source"));
  for (const std::string& source : request.sources) {
    const Result<std::string> type = host.sources.type_of(source);
    if (!type && call.asker == Asker::client) return call.refuse(type.error());
  }
  if (!call.context.deliver) return call.no_capacity();
  const Responder<SourceNames> respond(call);
  const sharding::SourcesRequest change{(request.pauses ? host.sources.entries_to_pause({request.sources})
                                                        : host.sources.entries_to_resume({request.sources}))
                                            .sources,
                                        request.pauses};
  if (host.shards.coordinator() == nullptr) {
    const auto done =
        respond.with<SourceNames>([](SourceNames all) { return names_among(std::move(all.sources)); });
    request.pauses ? host.sources.pause({change.sources}, done) : host.sources.resume({change.sources}, done);
    return wait_for(call.timeout);
  }
  return at_coordinator(host.shards, call, [&] {
    call_coordinator<sharding::PausedSources>(host.shards, change, respond, [](sharding::PausedSources all) {
      return names_among(std::move(all.sources));
    });
    return wait_for(call.timeout);
  });
}

// Calls `act` on each host that has the source, and merges the results.
Handling on_each_host(const SourceHost& host, const std::string& source, const RouteCall& call,
                      std::chrono::milliseconds timeout,
                      const std::function<void(Callback<SourceOnHost>)>& act) {
  const auto run_here = [&] {
    const Result<std::string> type = host.sources.type_of(source);
    if (!type) return call.refuse(type.error());
    act(Responder<SourceHosts>(call).with<SourceOnHost>([name = type.value()](SourceOnHost own) {
      return SourceHosts{name, {std::move(own)}};
    }));
    return wait_for(call.timeout);
  };
  return at_all_members(host.shards, call, list_merger("hosts", page_limit_max), run_here, timeout);
}

Handling seek_on_each_host(const SourceHost& host, const Seek& seek, const RouteCall& call) {
  if (seek.time_ms.has_value() != (seek.to == Seek::To::time) ||
      seek.offsets.empty() == (seek.to == Seek::To::offsets)) {
    return call.refuse(
        error(ErrorCode::invalid_argument,
              R"(give "time_ms" exactly if "to" is "time", and "offsets" exactly if it is "offsets")"));
  }
  return on_each_host(host, seek.source, call, call.timeout,
                      [&](Callback<SourceOnHost> done) { host.sources.seek(seek, std::move(done)); });
}

Handling reset_on_each_host(const SourceHost& host, const PipelineReset& reset, const RouteCall& call) {
  if (!reset.is_dry_run() && reset.epoch % 2 == 0)
    return call.refuse(error(ErrorCode::invalid_argument, R"(this step needs an odd "epoch")"));
  const auto run_here = [&] {
    const auto wrap = [type = reset.type](PipelineOnHost own) {
      return PipelineHosts{type, {std::move(own)}};
    };
    host.sources.reset(reset, Responder<PipelineHosts>(call).with<PipelineOnHost>(wrap));
    return wait_for(call.timeout);
  };
  return at_all_members(host.shards, call, list_merger("hosts", page_limit_max), run_here, call.timeout);
}

}  // namespace

void add_source_routes(RouteTable& routes, SourcesApi& sources) {
  routes.begin_section(Section::sources);
  const SourceHost host{sources, routes.shards()};
  routes.add_plain(endpoints::pause_sources, [host](SourceNames names, const RouteCall& call) {
    return change_pause(host, {std::move(names.sources), true}, call);
  });
  routes.add_plain(endpoints::resume_sources, [host](SourceNames names, const RouteCall& call) {
    return change_pause(host, {std::move(names.sources), false}, call);
  });
  routes.add_plain(endpoints::list_source_hosts, [host](const SourcePath& path, const RouteCall& call) {
    return on_each_host(host, path.source, call, gather_timeout, [&](Callback<SourceOnHost> done) {
      host.sources.inspect(path.source, std::move(done));
    });
  });
  routes.add_plain(endpoints::seek_source, [host](const Seek& seek, const RouteCall& call) {
    return seek_on_each_host(host, seek, call);
  });
  routes.add_plain(endpoints::reset_pipeline, [host](const PipelineReset& reset, const RouteCall& call) {
    return reset_on_each_host(host, reset, call);
  });
}

}  // namespace shoal::management
