#pragma once
// A token file in a temporary directory.

#include <gtest/gtest.h>
#include <stdlib.h>

#include <filesystem>
#include <string>
#include <vector>

#include "host/http/token_file.hpp"

namespace shoal::management {

class TemporaryTokens {
 public:
  TemporaryTokens() {
    std::string name = testing::TempDir() + "shoal-tokens-XXXXXX";
    EXPECT_NE(::mkdtemp(name.data()), nullptr);
    path = std::filesystem::path(name) / "tokens";
  }
  ~TemporaryTokens() { std::filesystem::remove_all(path.parent_path()); }
  TemporaryTokens(const TemporaryTokens&) = delete;
  TemporaryTokens& operator=(const TemporaryTokens&) = delete;

  // Returns the value of the Authorization header.
  std::string add(const std::string& name, const std::vector<std::string>& rights) const {
    Caller caller{name, {}};
    for (const std::string& right : rights) caller.grants.push_back(Grant::parse(right).value());
    return "Bearer " + add_token(path, caller).value();
  }

  std::filesystem::path path;
};

}  // namespace shoal::management
