// The `module.so` of every Python bundle. It opens the host's libpython and bridge, and delegates to the
// bridge. A bundle also loads in the next release, so the three variables and the symbol must not change.

#include <dlfcn.h>

#include <cstdlib>
#include <initializer_list>

#include "shoal/abi/module.h"
#include "shoal/detail/abi_bytes.hpp"

namespace {

// The packer overwrites these in the file, because the host reads them before `init`.
char module_id[65] = "@SHOAL-PYTHON-ID@";
char module_version[65] = "@SHOAL-PYTHON-VERSION@";

const shoal_module* bridge = nullptr;

shoal_status refuse(const shoal_writer& error, std::initializer_list<const char*> parts) {
  for (const char* part : parts) error.write(error.state, shoal::detail::to_abi(part));
  return SHOAL_STATUS_FAILED;
}

shoal_status init_bridge(const shoal_host* host, const shoal_config* config, const shoal_writer* error,
                         void** instance) {
  const char* library_path = std::getenv("PYSHOAL_LIBRARY");
  const char* bridge_path = std::getenv("PYSHOAL_BRIDGE");
  if (library_path == nullptr || bridge_path == nullptr || std::getenv("PYSHOAL_PROGRAM") == nullptr) {
    return refuse(*error, {"this is a Python module, but the host has no Python: install Shoal's wheel with "
                           "pip, and start the host with that environment's `shoal` command"});
  }
  // Extension modules expect Python's symbols in the global scope.
  if (::dlopen(library_path, RTLD_NOW | RTLD_GLOBAL | RTLD_NODELETE) == nullptr) {
    const char* package = std::getenv("PYSHOAL_LIBRARY_PACKAGE");
    return refuse(*error, {"cannot load Python's shared library (", ::dlerror(), "): install the package ",
                           package == nullptr ? "that has it" : package,
                           ", or install Shoal's wheel in a virtual environment of another Python"});
  }
  void* library = ::dlopen(bridge_path, RTLD_NOW | RTLD_NODELETE);
  if (library != nullptr) bridge = static_cast<const shoal_module*>(::dlsym(library, "shoal_python_bridge"));
  if (bridge == nullptr) return refuse(*error, {::dlerror(), ": install Shoal's wheel again"});
  return bridge->init(host, config, error, instance);
}

}  // namespace

const shoal_module* shoal_module_entry() {
  static constexpr shoal_module module{
      .magic = SHOAL_MODULE_MAGIC,
      .size = sizeof(shoal_module),
      .abi = SHOAL_ABI,
      .id = module_id,
      .version = module_version,
      .built_with = "Python",
      .init = init_bridge,
      .quiesce = [](void* instance) { return bridge->quiesce(instance); },
      .deinit = [](void* instance) { bridge->deinit(instance); },
      .get_factory = [](void* instance, const char* id) { return bridge->get_factory(instance, id); }};
  return &module;
}
