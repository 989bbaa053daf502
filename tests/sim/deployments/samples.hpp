#pragma once
// The modules and applications of the deployments' world. The module `bank` provides the durable type
// `account`, and the type `teller`, which needs no table. The optional module `audit` provides `trail`.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cluster/random.hpp"
#include "host/application/environment.hpp"
#include "host/deployment/runtime.hpp"

namespace shoal::sim::deployments {

using namespace shoal::application;
using namespace shoal::deployment;
using config::Document;
using deployment::Plan;
using Kind = Document::Kind;
using Step = Deployment::Step;

inline constexpr const char* bank = "bank";
inline constexpr int crashing_fee = 13;
inline constexpr int throwing_fee = 2;  // a tenth of the input fails
// With these two fees, which no random application has, 2 % of the turns fail by chance.
inline constexpr int repaired_fee = 7;
inline constexpr int released_fee = 8;

// The module files. All but the last two belong to `bank`.
enum class Version : std::uint8_t {
  first,
  second,
  one_way,     // it cannot write the earlier state version
  stuck,       // one shard cannot switch to it
  crashing,    // a turn may crash the host
  unloadable,  // it passes the validation, but host b cannot load it
  invalid,     // the validation refuses it
  audit_first,
  audit_second,
};
inline constexpr std::uint64_t bank_versions = 7;

std::string sha256_of(Version version);
Version version_of(const std::string& sha256);
Version version_of(const Document::Element& module);
Identity identity_of(Version version);
std::vector<std::string> types_of(const std::string& module);

struct Sample {
  std::string text(bool is_uploaded) const;
  // Changes one or several things.
  void edit(cluster::Random& random);

  std::optional<Version> bank_file = Version::first;
  std::optional<Version> audit_file{};
  int fee = 1;              // a setting of `bank`
  int account_minutes = 0;  // passivate_after, a change of which reopens the type
  int teller_minutes = 0;
  bool feeds_account = false;
  bool feeds_teller = false;
  bool has_sink = false;
  std::size_t image = 0;  // in a host's file, the index of its Image, which is the name of a sink's topic
};

// The application in a host's file.
struct Image {
  std::optional<Sample> sample{};
  std::uint64_t version = 0;
};
OwnFile own_file_of(const Image& image, bool is_uploaded);
// Returns Sample::image.
std::size_t image_in(const Document& document);

std::vector<std::string> all_consents();

}  // namespace shoal::sim::deployments
