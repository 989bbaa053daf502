#pragma once
// The fixture of tests that run the built program against a real management server over a fake host.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>
#include <stdexcept>
#include <utility>

#include "host/http/server.hpp"
#include "tests/unit/host/command/shoal_process.hpp"
#include "tests/unit/host/http/fake_host.hpp"

namespace shoal::command {

class ClientCommands : public testing::Test {
 protected:
  // Starts the server with the first command, so that what the fake host answers is set before its thread
  // runs.
  Outcome run(std::vector<std::string> arguments) {
    if (!server_) start_server();
    const std::string management = "127.0.0.1:" + std::to_string(server_->port());
    // In front of `--`, which ends the options.
    const auto end = std::find(arguments.begin(), arguments.end(), "--");
    arguments.insert(arguments.insert(end, management), "--management");
    return run_shoal(arguments);
  }

  // What the fake host kept may be read once its thread has ended.
  management::FakeHost& stopped_host() {
    server_->stop();
    return host_;
  }

  management::FakeHost host_;
  std::optional<management::Server> server_;

 private:
  void start_server() {
    management::ServerOptions options;
    options.port = 0;
    auto started = management::Server::start(options, host_.routes);
    if (!started) throw std::runtime_error(started.error().message);
    server_.emplace(std::move(started).value());
  }
};

}  // namespace shoal::command
