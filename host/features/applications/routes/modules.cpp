// The handlers for modules and their deployments.

#include "host/api/modules.hpp"

#include <algorithm>

#include "host/api/parameters.hpp"
#include "host/features/applications/routes/application_routes.hpp"

namespace shoal::management {
namespace {

Losses losses_of(const std::vector<std::string>& names) {
  Losses losses;
  for (const std::string& name : names)
    losses.add(static_cast<Loss>(std::ranges::find(loss_names, name) - loss_names.begin()));
  return losses;
}

}  // namespace

void add_module_routes(RouteTable& routes, const std::function<std::vector<ModuleInfo>()>& list,
                       const Async<ModuleAnswer, ModuleCommand>& command) {
  routes.begin_section(Section::modules);
  using Kind = ModuleCommand::Kind;
  using Respond = Responder<ModuleAnswer>;
  routes.add(endpoints::list_modules, [list](Nothing) { return ModuleList{list()}; });
  routes.add(endpoints::load_module, [command](const LoadModule& request, const Respond& respond) {
    if (!is_sha256(request.sha256))
      return respond.fail(error(ErrorCode::invalid_argument, "\"sha256\" must be 64 lowercase hex digits"));
    if (request.path.find('\0') != std::string::npos)
      return respond.fail(error(ErrorCode::invalid_argument, "\"path\" must not contain a NUL character"));
    if (const Result<void> checked = check_promotion(request.promotion, request.share); !checked)
      return respond.fail(checked.error());
    command({Kind::load, "", request.path, request.share, losses_of(request.allowed), request.sha256,
             request.author, request.promotion},
            respond.callback());
  });
  routes.add(endpoints::show_module, [command](const ModulePath& module, const Respond& respond) {
    command({Kind::show, module.id}, respond.callback());
  });
  routes.add(endpoints::share_module, [command](const ShareModule& request, const Respond& respond) {
    command({.kind = Kind::share,
             .module = request.id,
             .share = request.share,
             .allowed = losses_of(request.allowed),
             .author = request.author},
            respond.callback());
  });
  routes.add(endpoints::roll_back_module, [command](const RollBackModule& request, const Respond& respond) {
    command({.kind = Kind::rollback,
             .module = request.id,
             .allowed = losses_of(request.allowed),
             .author = request.author},
            respond.callback());
  });
  routes.add(endpoints::unload_module, [command](const UnloadModule& request, const Respond& respond) {
    command({.kind = Kind::unload, .module = request.id, .author = request.author}, respond.callback());
  });
}

}  // namespace shoal::management
