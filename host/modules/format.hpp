#pragma once
// A Format is a record format as one generation (loaded version of a module) defines it. FormatWriter and
// FormatConverter own the objects that it creates. Each of the three keeps the generation alive, which must
// not end on a lane, so the control thread keeps a reference to it until no other is left.

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "shoal/abi/format.h"
#include "shoal/base/result.hpp"

namespace shoal::modules {

class Generation;

// Immutable. [any-thread]
struct Format {
  bool reads() const { return abi.decode != nullptr; }
  bool writes() const { return abi.encode != nullptr; }
  bool describes() const { return abi.describe != nullptr; }

  std::string name;
  const shoal_format& abi;
  void* instance = nullptr;
  std::shared_ptr<const Generation> generation{};  // null for a format that is compiled into a test
};
using Formats = std::vector<std::shared_ptr<const Format>>;

// Returns the module's validated formats, or none for another kind of module. Requires: `init` has succeeded.
Result<Formats> formats_of(const std::shared_ptr<const Generation>& generation);

// What a format has prepared for the keys or the values of one sink. Immutable. [any-thread]
class FormatWriter {
 public:
  struct Options {
    std::string topic;
    shoal_record_part part = SHOAL_RECORD_VALUE;
    std::string subject{};
    std::string schema_name{};
    std::string schema{};
    bool is_check_only = false;
  };

  // May block. Fails with unavailable if a later attempt may succeed, and otherwise with bad_config.
  static Result<std::shared_ptr<const FormatWriter>> open(std::shared_ptr<const Format> format,
                                                          Options options);
  ~FormatWriter();
  FormatWriter(const FormatWriter&) = delete;
  FormatWriter& operator=(const FormatWriter&) = delete;

  const std::shared_ptr<const Format>& format() const { return format_; }
  const Options& options() const { return options_; }

 private:
  friend class FormatConverter;
  FormatWriter(std::shared_ptr<const Format> format, Options options, void* state);

  std::shared_ptr<const Format> format_;
  Options options_;
  void* state_;
};

// The views are valid until the converter's next call.
struct Conversion {
  enum class Outcome : std::uint8_t {
    ok,
    invalid,  // the input cannot be converted
    wait,     // the same call may succeed later
  };

  bool is_ok() const { return outcome == Outcome::ok; }

  Outcome outcome = Outcome::ok;
  std::string_view reason{};
  std::string_view bytes{};      // at most SHOAL_FORMAT_BYTES_MAX
  std::string_view type_name{};  // may be empty
};

// Only one thread may use a converter at a time. Only `describe` may block.
class FormatConverter {
 public:
  struct Input {
    std::string_view topic;
    std::string_view bytes;
    shoal_record_part part = SHOAL_RECORD_VALUE;
    shoal_codec codec = SHOAL_CODEC_JSON;  // SHOAL_CODEC_BYTES also selects JSON
    const shoal_record* record = nullptr;
  };

  explicit FormatConverter(std::shared_ptr<const Format> format);
  ~FormatConverter();
  FormatConverter(const FormatConverter&) = delete;
  FormatConverter& operator=(const FormatConverter&) = delete;

  const std::shared_ptr<const Format>& format() const { return format_; }

  // Requires: the format reads.
  Conversion decode(const Input& input);
  // Returns the JSON Schema of what `decode` returns. Requires: the format describes.
  Conversion describe(const Input& input);
  // Requires: the writer has the same Format.
  Conversion encode(const FormatWriter& writer, shoal_codec codec, std::string_view bytes);

 private:
  template <class Call>
  Conversion convert(const Input& input, const Call& call);

  std::shared_ptr<const Format> format_;
  void* state_ = nullptr;
  bool is_created_ = false;  // the first conversion creates `state_`
  std::string reason_;
};

}  // namespace shoal::modules
