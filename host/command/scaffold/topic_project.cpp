#include "host/command/scaffold/topic_project.hpp"

#include <poll.h>
#include <spdlog/spdlog.h>

#include <memory>
#include <optional>
#include <utility>

#include "host/command/installation.hpp"
#include "host/command/output/text_table.hpp"
#include "host/config/loader.hpp"
#include "host/kafka/client_config.hpp"
#include "host/modules/format.hpp"
#include "host/modules/generation.hpp"
#include "host/modules/temporary_directory.hpp"
#include "host/process/version.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::command {
namespace {

constexpr int schema_poll_interval_ms = 10;

Result<config::Config> load_connection(const Connection& connection, const Process& process) {
  config::LoadOptions options;
  options.file = "options";
  options.environment = process.environment;
  options.working_directory = process.working_directory;
  options.host_name = process.host_name;
  options.secret_files = config::SecretFiles::read;
  SHOAL_TRY(loaded, config::load_text(connection.host_toml + connection.module_toml, options));
  SHOAL_TRYV(kafka::check_client_keys(loaded.config.kafka.client));
  if (loaded.config.kafka.bootstrap_servers.empty())
    return error(ErrorCode::invalid_argument, "--from-topic needs the brokers: add --bootstrap HOST:PORT");
  return std::move(loaded.config);
}

std::filesystem::path bundled_module(const std::string& name) {
  return Installation::of_this_program().modules / (name + ".so");
}

Result<std::shared_ptr<const modules::Format>> load_bundled_format(const config::Module& module,
                                                                   const std::filesystem::path& copies) {
  if (std::error_code ignored; !std::filesystem::exists(module.path, ignored)) {
    return error(ErrorCode::not_found, "{} is missing: install the whole package, or run ./dev build",
                 module.path.string());
  }
  SHOAL_TRY(file, modules::read_module_file(module.path));
  SHOAL_TRY(generation,
            modules::Generation::open(
                file, {modules::GenerationNumber{1}, copies, std::string(process::version), {}, "TMPDIR"}));
  SHOAL_TRYV(generation->init(module.config));
  SHOAL_TRY(formats, modules::formats_of(generation));
  if (formats.empty() || !formats.front()->reads() || !formats.front()->describes())
    return error(ErrorCode::refused, "{} is not Shoal's module of that name: reinstall it",
                 module.path.string());
  return formats.front();
}

Result<FormatReply> call_format(modules::FormatConverter& converter, const TopicProjectOptions& options,
                                FormatRequest request, const kafka::SampledRecord& sampled) {
  const bool is_key = request == FormatRequest::key;
  const std::string& schema_id = is_key ? sampled.key_schema_id : sampled.value_schema_id;
  shoal_header header{to_bytes(is_key ? kafka::key_schema_header : kafka::value_schema_header),
                      to_bytes(std::string_view(schema_id))};
  shoal_record record{};
  record.size = sizeof(record);
  record.state = &header;
  record.header = [](const shoal_record* self, std::uint32_t index, shoal_header* found) -> shoal_status {
    if (index > 0) return SHOAL_STATUS_NOT_FOUND;
    *found = *static_cast<const shoal_header*>(self->state);
    return SHOAL_STATUS_OK;
  };
  modules::FormatConverter::Input input{options.topic, is_key ? sampled.key : *sampled.value};
  if (is_key) input.part = SHOAL_RECORD_KEY;
  if (!schema_id.empty()) input.record = &record;
  const auto deadline = std::chrono::steady_clock::now() + options.timeout;
  while (true) {
    const modules::Conversion result =
        request == FormatRequest::value_schema ? converter.describe(input) : converter.decode(input);
    if (result.is_ok()) return FormatReply{std::string(result.bytes), std::string(result.type_name)};
    if (result.outcome == modules::Conversion::Outcome::invalid)
      return error(ErrorCode::invalid_argument, printable(result.reason));
    if (std::chrono::steady_clock::now() >= deadline)
      return error(ErrorCode::unreachable, "{}\ncheck --registry and --registry-setting",
                   printable(result.reason));
    ::poll(nullptr, 0, schema_poll_interval_ms);
  }
}

// Loads a module's format at the first call, since most topics need none.
class BundledFormat {
 public:
  BundledFormat(config::Module module, const TopicProjectOptions& options)
      : module_(std::move(module)), options_(options) {}

  Result<FormatReply> operator()(FormatRequest request, const kafka::SampledRecord& record) {
    if (!converter_) {
      SHOAL_TRY(copies, modules::TemporaryDirectory::make());
      SHOAL_TRY(format, load_bundled_format(module_, copies_.emplace(std::move(copies)).path()));
      converter_.emplace(format);
    }
    return call_format(*converter_, options_, request, record);
  }

 private:
  config::Module module_;
  const TopicProjectOptions& options_;
  std::optional<modules::TemporaryDirectory> copies_;
  std::optional<modules::FormatConverter> converter_;
};

Result<ProjectText> sample_project(const TopicProjectOptions& options, const Language& language,
                                   const config::Config& config) {
  const auto sample = kafka::sample_topic(config.kafka, options.topic, options.timeout);
  if (!sample && sample.error().code == ErrorCode::not_found) {
    return error(ErrorCode::not_found, "topic {} does not exist at {}: check its name and --bootstrap",
                 options.topic, config.kafka.bootstrap_servers);
  }
  if (!sample) return sample.error();
  config::Module connect_module;
  connect_module.path = bundled_module("connect");
  BundledFormat connect(std::move(connect_module), options);
  FormatCalls formats{.registry = {}, .connect = std::ref(connect)};
  std::optional<BundledFormat> registry;
  if (!options.connection.registry_url.empty())
    formats.registry = std::ref(registry.emplace(config.modules.at(0), options));
  return project_text(sample.value(), language, options.id_fields, formats);
}

}  // namespace

Result<ProjectText> topic_project(TopicProjectOptions options, const Language& language,
                                  const Process& process) {
  const auto connect = [&](Secrets secrets) {
    return connection_of(options.connection, bundled_module("registry"), process.working_directory, secrets);
  };
  SHOAL_TRY(config, load_connection(connect(Secrets::write), process));
  spdlog::set_level(spdlog::level::off);
  SHOAL_TRY(project, sample_project(options, language, config));
  options.connection.bootstrap_servers = config.kafka.bootstrap_servers;
  const Connection connection = connect(Secrets::omit);
  project.placeholders["@connection@"] = connection.host_toml;
  std::string& formats = project.placeholders["@formats@"];
  if (!connection.module_toml.empty()) formats = connection.module_toml + "\n";
  if (project.uses_connect)
    formats += fmt::format("[[modules]]\npath = {}\n\n", toml_string(bundled_module("connect")));
  for (const std::string& variable : connection.secret_variables)
    project.warnings.push_back("secrets are not written into the project: set the environment variable " +
                               variable);
  return project;
}

}  // namespace shoal::command
