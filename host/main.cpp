// The entry point of `shoal`. The commands are in host/command, and host/app.cpp assembles a running host.

#include <fcntl.h>
#include <signal.h>
#include <unistd.h>

#include <filesystem>
#include <string>
#include <thread>

#include "host/command/command_line.hpp"
#include "host/features/rehearsal/child.hpp"
#include "host/loading/module_trial.hpp"
#include "host/process/free_memory.hpp"
#include "host/strategies/serve.hpp"

namespace {

shoal::config::Environment environment_of_process() {
  shoal::config::Environment environment;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string text{*entry};
    const std::size_t equals = text.find('=');
    if (equals != std::string::npos)
      environment.emplace_back(text.substr(0, equals), text.substr(equals + 1));
  }
  return environment;
}

std::string host_name_of_machine() {
  char name[256] = {};
  return ::gethostname(name, sizeof(name) - 1) == 0 && name[0] != '\0' ? name : "localhost";
}

// Opens /dev/null on any closed standard stream. A new file gets the lowest free descriptor, so a process
// started without stderr would otherwise write its log into the first file that it opens.
void open_standard_streams() {
  int opened = ::open("/dev/null", O_RDWR);
  while (opened >= 0 && opened <= STDERR_FILENO) opened = ::open("/dev/null", O_RDWR);
  if (opened >= 0) ::close(opened);
}

// A handler is needed because PID 1 of a container ignores signals for which it has no handler.
void end_by(int signal) {
  ::raise(signal);  // the default action applies now, and ends any process but PID 1
  ::_exit(128 + signal);
}

// SIGINT and SIGTERM terminate every command that does not handle them itself.
void end_by_stop_signals() {
  for (const int signal : {SIGINT, SIGTERM}) {
    struct sigaction action {};
    ::sigaction(signal, nullptr, &action);
    if (action.sa_handler != SIG_DFL) continue;  // the parent wants the signal ignored
    action.sa_handler = end_by;
    action.sa_flags = static_cast<int>(SA_RESETHAND | SA_NODEFER);
    ::sigaction(signal, &action, nullptr);
  }
}

}  // namespace

int main(int argument_count, char** arguments) {
  shoal::strategies::serve_if_asked(argument_count, arguments);
  shoal::control::try_module_if_asked(argument_count, arguments);
  shoal::rehearsal::rehearse_if_asked(argument_count, arguments);
  open_standard_streams();
  end_by_stop_signals();
  shoal::process::release_free_memory_periodically();
  const shoal::command::Process process{environment_of_process(), std::filesystem::current_path(),
                                        host_name_of_machine(), std::thread::hardware_concurrency()};
  return shoal::command::run_command_line(process, argument_count, arguments);
}
