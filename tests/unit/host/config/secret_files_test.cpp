// Goal: a secret reaches Kafka's client or a module from a file, and is shown nowhere. Method: configurations
// that name real files.
#include "host/config/secret_files.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <fstream>

#include "host/config/loader.hpp"
#include "host/config/reload.hpp"

namespace shoal::config {
namespace {

using testing::HasSubstr;
using testing::Not;

class SecretFilesTest : public testing::Test {
 protected:
  SecretFilesTest() {
    std::filesystem::create_directories(directory_ / "etc");
    options_.file = "etc/host.toml";
    options_.working_directory = directory_;
    options_.host_name = "a";
    options_.secret_files = SecretFiles::read;
    write_secret("hunter2\r\n");
  }
  ~SecretFilesTest() override { std::filesystem::remove_all(directory_); }

  void write_secret(const std::string& text) const { std::ofstream(directory_ / "etc/secret") << text; }
  std::string error_of(const std::string& text) const {
    const auto loaded = load_text(text, options_);
    return loaded ? "" : loaded.error().message;
  }

  const std::filesystem::path directory_ = testing::TempDir() + "shoal_secrets_" + std::to_string(::getpid());
  const std::string kafka_ = "[kafka.client]\nsasl.password_file = 'secret'\n";
  LoadOptions options_;
};

TEST_F(SecretFilesTest, AByteOrderMarkAndBlankLinesAreNotPartOfASecret) {
  write_secret("\xEF\xBB\xBFhunter2\r\n");
  EXPECT_EQ(read_secret_file(directory_ / "etc/secret").value(), "hunter2");
  write_secret("a\nb \r\n \t\r\n");
  EXPECT_EQ(read_secret_file(directory_ / "etc/secret").value(), "a\nb ");
  write_secret({"\xFF\xFEh\0i\0", 6});
  EXPECT_THAT(error_of(kafka_), HasSubstr("save it as UTF-8"));
}

TEST_F(SecretFilesTest, KafkaModulesAndTypesGetTheContent) {
  options_.environment = {{"SHOAL_KAFKA__CLIENT__SSL__KEY__PASSWORD_FILE", "secret"}};
  const auto loaded = load_text(kafka_ + R"(
[[modules]]
path = "a.so"
config = {servers = [{api_key_file = "secret"}], database_file = "a.db", tokenizer_file = "t"}
[types.a]
config.db.password_file = "secret"
)",
                                options_);
  ASSERT_TRUE(loaded.has_value()) << loaded.error().message;
  const Config& config = loaded.value().config;
  EXPECT_EQ(config.kafka.client, (std::map<std::string, std::string>{{"sasl.password", "hunter2"},
                                                                     {"ssl.key.password", "hunter2"}}));
  EXPECT_EQ(config.modules[0].config.json,
            R"({"database_file":"a.db","servers":[{"api_key":"hunter2"}],"tokenizer_file":"t"})");
  EXPECT_EQ(config.types[0].config.json, R"({"db":{"password":"hunter2"}})");
  EXPECT_THAT(to_toml(loaded.value().settings), Not(HasSubstr("hunter2")));
}

TEST_F(SecretFilesTest, AStrategysSettingsAreNotReadBecauseTheClusterShowsThem) {
  EXPECT_THAT(error_of("[types.a]\nstrategy_config.token_file = 'none'"), Not(HasSubstr("cannot be read")));
}

TEST_F(SecretFilesTest, AChangedKafkaSecretIsLeftToTheHostsWatch) {
  Loaded running = load_text(kafka_, options_).value();
  write_secret("hunter3");
  EXPECT_THAT(apply_reload(running, load_text(kafka_, options_).value()).needs_restart, testing::IsEmpty());
  EXPECT_EQ(running.config.kafka.secret_files.at("sasl.password"), directory_ / "etc/secret");
}

TEST_F(SecretFilesTest, ABadFileIsNamedWithoutItsContent) {
  const std::pair<std::string, const char*> cases[] = {{"\n", "is empty"},
                                                       {"hunter2\xff", "is not UTF-8"},
                                                       {std::string("hunter2") + '\0', "is not UTF-8"},
                                                       {std::string(1024 * 1024 + 1, 'x'), "is larger"}};
  const std::filesystem::path file = directory_ / "etc/secret";
  for (const auto& [text, problem] : cases) {
    write_secret(text);
    EXPECT_THAT(error_of(kafka_),
                HasSubstr("host.toml:2:22: 'sasl.password_file': " + file.string() + " " + problem));
    EXPECT_THAT(error_of(kafka_), Not(HasSubstr("hunter2")));
  }
  std::filesystem::remove(file);
  EXPECT_THAT(error_of(kafka_), HasSubstr("cannot be read: No such file"));
  ASSERT_EQ(::mkfifo(file.c_str(), 0600), 0);
  EXPECT_THAT(error_of(kafka_), HasSubstr("is not a regular file"));
  options_.secret_files = SecretFiles::skip;
  EXPECT_EQ(error_of(kafka_), "");
}

TEST_F(SecretFilesTest, TheKeyMustBeUnambiguous) {
  EXPECT_THAT(error_of(kafka_ + "sasl.password = 'x'"),
              HasSubstr("'sasl.password' and 'sasl.password_file' are both set"));
  EXPECT_THAT(error_of("[kafka.client]\nsasl.password_file = 5"), HasSubstr("must be the path of a file"));
}

TEST_F(SecretFilesTest, ATokenHasOneSourceAndNeedsItsMechanism) {
  const std::string message = error_of(
      "[kafka]\ntoken_file = 'a'\ntoken_command = ['']\n[kafka.client]\nsasl.oauthbearer.method = 'oidc'\n"
      "sasl.oauthbearer.extensions = 'pool=1, logical_cluster=2'\n");
  for (const char* problem : {"are both set", "must begin with a program", "only letters in the keys",
                              "both provide the token", "sasl.mechanism = \"OAUTHBEARER\""})
    EXPECT_THAT(message, HasSubstr(problem));
}

}  // namespace
}  // namespace shoal::config
