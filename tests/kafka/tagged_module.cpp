// The format `tagged` reads "TAG|JSON", and the tag is the record's type. Some tags make it misbehave: `late`
// waits until the file `gate` exists, `never` waits forever, and `bad`, `huge` and `fatal` fail unless the
// setting `is_fixed` is true.

#include <cstdlib>
#include <filesystem>
#include <string>

#include "shoal/format.hpp"

namespace {

struct TagSettings {
  explicit TagSettings(const shoal::Config& config)
      : gate(config.get<std::string>("gate").value_or("")),
        is_fixed(config.get<bool>("is_fixed").value_or(false)) {}

  std::filesystem::path gate;
  bool is_fixed;
};

class Tagged {
 public:
  explicit Tagged(const TagSettings& settings) : settings_(settings) {}

  std::string_view decode(const shoal::FormatInput& input, shoal::Buffer& out) {
    const std::size_t bar = input.bytes.find('|');
    if (bar == std::string_view::npos) throw shoal::DecodeError("there is no tag");
    tag_ = input.bytes.substr(0, bar);
    if (tag_ == "never" || (tag_ == "late" && !std::filesystem::exists(settings_.gate)))
      throw shoal::Retry("the tag " + tag_ + " is unknown");
    if (!settings_.is_fixed) {
      if (tag_ == "bad") throw std::logic_error("a bad tag");
      if (tag_ == "huge") out.append(std::string(shoal::format_bytes_max, ' '));
      if (tag_ == "fatal") std::abort();
    }
    if (tag_ == "large") out.append(std::string(shoal::format_bytes_max / 2, ' '));
    out.append(input.bytes.substr(bar + 1));
    return tag_;
  }

 private:
  const TagSettings& settings_;
  std::string tag_;
};

}  // namespace

SHOAL_MODULE("tagged", "1.0.0", shoal::shared<TagSettings>(), shoal::format<Tagged>("tagged"))
