#include "host/modules/thread_exits.hpp"

#include <dlfcn.h>
#include <link.h>

#include <algorithm>
#include <iterator>
#include <utility>

namespace shoal::modules {

namespace {

constinit thread_local ThreadExits* exits_of_thread = nullptr;
constinit thread_local bool is_unmapping = false;

}  // namespace

// Newest first. A destructor may construct further variables.
template <class Predicate>
void ThreadExits::run(const Predicate& is_due) {
  while (true) {
    const auto found = std::find_if(entries_.rbegin(), entries_.rend(), is_due);
    if (found == entries_.rend()) return;
    const Entry entry = std::move(*found);
    entries_.erase(std::next(found).base());
    entry.destructor(entry.object);
    ::dlclose(entry.handle);
  }
}

ThreadExits::ThreadExits() { exits_of_thread = this; }

ThreadExits::~ThreadExits() {
  run([](const Entry&) { return true; });
  exits_of_thread = nullptr;
}

bool ThreadExits::add(Destructor destructor, void* object, void* dso) {
  if (is_unmapping) return true;
  dl_find_object found{};
  if (exits_of_thread == nullptr || ::_dl_find_object(dso, &found) != 0) return false;
  const char* const file = found.dlfo_link_map->l_name;
  void* const handle = *file == '\0' ? nullptr : ::dlopen(file, RTLD_LAZY | RTLD_NOLOAD);
  if (handle != nullptr) exits_of_thread->entries_.push_back({destructor, object, file, handle});
  return handle != nullptr;
}

void ThreadExits::leak_during(const std::function<void()>& unmap) {
  is_unmapping = true;
  unmap();
  is_unmapping = false;
}

void ThreadExits::run_of(const std::filesystem::path& name) {
  if (exits_of_thread == nullptr) return;
  exits_of_thread->run([&](const Entry& entry) {
    return entry.file.filename() == name || entry.file.parent_path().filename() == name;
  });
}

}  // namespace shoal::modules
