// Initializes unpacked Python bundles on one thread each, all at once, and prints each one's first type.

#include <dlfcn.h>

#include <cstdio>
#include <latch>
#include <string>
#include <thread>
#include <vector>

#include "shoal/abi/entity.h"
#include "shoal/abi/module.h"
#include "shoal/detail/abi_bytes.hpp"

namespace {

shoal_status print_error(void*, shoal_bytes text) {
  std::fwrite(text.data, 1, text.size, stdout);
  return SHOAL_STATUS_OK;
}

void initialize(const std::string& folder, std::latch* start) {
  void* entry = ::dlsym(::dlopen((folder + "/module.so").c_str(), RTLD_NOW), SHOAL_MODULE_ENTRY_NAME);
  const shoal_module* module = reinterpret_cast<decltype(&shoal_module_entry)>(entry)();
  const std::string data = folder + "/data";
  shoal_host host{};
  host.data_directory = data.c_str();
  shoal_config config{};
  config.json = shoal::detail::to_abi("{}");
  const shoal_writer error{sizeof(error), 0, nullptr, print_error};
  void* instance = nullptr;
  start->arrive_and_wait();
  if (module->init(&host, &config, &error, &instance) != SHOAL_STATUS_OK) return;
  const void* factory = module->get_factory(instance, SHOAL_ENTITY_FACTORY_ID);
  module->deinit(instance);
  std::puts(static_cast<const shoal_entity_factory*>(factory)->types->name);
}

}  // namespace

int main(int count, char** folders) {
  std::latch start(count - 1);
  std::vector<std::thread> threads;
  for (int index = 1; index < count; ++index) threads.emplace_back(initialize, folders[index], &start);
  for (std::thread& thread : threads) thread.join();
}
