#pragma once
// The C library keeps a file mapped while any thread has yet to destroy one of the file's `thread_local`
// variables. A lane runs until the host stops, so it keeps those destructors in a ThreadExits instead, and
// runs a module's when the module is about to be unmapped. The program routes `__cxa_thread_atexit` here.

#include <filesystem>
#include <functional>
#include <vector>

namespace shoal::modules {

class ThreadExits {
 public:
  using Destructor = void (*)(void*);

  // Takes over the calling thread's destructors until this object is destroyed, which runs the remaining
  // ones.
  ThreadExits();
  ~ThreadExits();
  ThreadExits(const ThreadExits&) = delete;
  ThreadExits& operator=(const ThreadExits&) = delete;

  // `dso` is an address in the file that has the variable. Returns false if the C library has to keep the
  // destructor, because the calling thread has no ThreadExits, or the file is the program itself.
  static bool add(Destructor destructor, void* object, void* dso);
  // Destroys the calling thread's variables of the file with this name, or of those in such a directory.
  static void run_of(const std::filesystem::path& name);
  // Runs `unmap`. Variables that the static destructors construct on this thread are never destroyed, because
  // their code is gone afterwards.
  static void leak_during(const std::function<void()>& unmap);

 private:
  struct Entry {
    Destructor destructor;
    void* object;
    std::filesystem::path file;
    void* handle;  // keeps the file mapped
  };

  template <class Predicate>
  void run(const Predicate& is_due);

  std::vector<Entry> entries_;
};

}  // namespace shoal::modules
