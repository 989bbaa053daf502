#include "tests/sim/deployments/samples.hpp"

#include <fmt/core.h>

#include "host/application/elements.hpp"
#include "host/config/document_text.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::sim::deployments {

std::string sha256_of(Version version) {
  return std::string(64, static_cast<char>('1' + static_cast<int>(version)));
}

Version version_of(const std::string& sha256) { return static_cast<Version>(sha256.at(0) - '1'); }

Version version_of(const Document::Element& module) {
  return version_of(module.keys.at(module.keys.contains("sha256") ? "sha256" : "path").substr(1));
}

Identity identity_of(Version version) {
  return {version < Version::audit_first ? bank : "audit", sha256_of(version).substr(0, 1),
          sha256_of(version)};
}

std::vector<std::string> types_of(const std::string& module) {
  if (module == bank) return {"account", "teller"};
  return {"trail"};
}

std::string Sample::text(bool is_uploaded) const {
  std::string text;
  for (const std::optional<Version>& file : {audit_file, bank_file}) {
    if (!file) continue;
    text += fmt::format("[[modules]]\npath = '{}.so'\n", identity_of(*file).version);
    if (is_uploaded) text += fmt::format("sha256 = '{}'\n", sha256_of(*file));
  }
  const auto add_type = [&](const char* name, const char* keys, int minutes, bool is_fed) {
    text += fmt::format("[types.{}]\n{}", name, keys);
    if (minutes > 0) text += fmt::format("passivate_after = '{}m'\n", minutes);
    if (!is_fed) return;
    text +=
        fmt::format("[[sources]]\nname = '{0}s'\ntype = '{0}'\nmessage = 'pay'\ntopics = ['{0}s']\n", name);
  };
  if (bank_file) {
    text += fmt::format("config.fee = {}\n", fee);
    add_type("account", "durability = 'state'\nshards = 5\n", account_minutes, feeds_account);
    add_type("teller", "", teller_minutes, feeds_teller);
  }
  if (has_sink) text += "[[sinks]]\nname = 'alerts'\ntopic = 'alerts'\n";
  if (image > 0) text += fmt::format("[[sinks]]\nname = 'image'\ntopic = '{}'\n", image);
  return text;
}

void Sample::edit(cluster::Random& random) {
  const auto one_in = [&](std::uint64_t count) { return random.below(count) == 0; };
  if (one_in(2) || !bank_file) bank_file = static_cast<Version>(random.below(bank_versions));
  if (one_in(25)) bank_file.reset();
  if (one_in(4)) audit_file = one_in(2) ? Version::audit_first : Version::audit_second;
  if (one_in(10)) audit_file.reset();
  if (one_in(4)) fee = one_in(4) ? crashing_fee : static_cast<int>(random.below(3));
  if (one_in(4)) account_minutes = static_cast<int>(random.below(3));
  if (one_in(8)) teller_minutes = static_cast<int>(random.below(2));
  for (bool* flag : {&feeds_account, &feeds_teller, &has_sink}) *flag = *flag != one_in(4);
}

OwnFile own_file_of(const Image& image, bool is_uploaded) {
  if (!image.sample) return {};
  Result<Document> document = config::read_document(image.sample->text(is_uploaded), "host.toml");
  SHOAL_ASSERT(document.has_value());
  return {image.version, std::move(document).value(), all_consents()};
}

std::size_t image_in(const Document& document) {
  return std::stoul(text_of(*document.find(Kind::sink, "image"), "topic"));
}

std::vector<std::string> all_consents() {
  return {"one-way",        "failures",       "reset",         "remove=bank",
          "remove=audit",   "remove=account", "remove=teller", "remove=accounts",
          "remove=tellers", "remove=alerts",  "remove=image",  "end-trial"};
}

}  // namespace shoal::sim::deployments
