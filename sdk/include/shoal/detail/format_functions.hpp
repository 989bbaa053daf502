#pragma once
// Implements the ABI extension shoal.format/1 on top of a module's format classes.

#include <array>
#include <string_view>
#include <tuple>
#include <type_traits>

#include "shoal/buffer.hpp"
#include "shoal/format_input.hpp"
#include "shoal/module.hpp"

namespace shoal::detail {

template <class T>
concept DecodesRecords = requires(T& format, const FormatInput& in, Buffer& out) { format.decode(in, out); };
template <class T>
concept DescribesRecords =
    requires(T& format, const FormatInput& in, Buffer& out) { format.describe(in, out); };
template <class T>
concept HasSinkWriter = requires { typename T::Writer; };
template <class T>
concept EncodesRecords =
    HasSinkWriter<T> || requires(T& format, const FormatInput& in, Buffer& out) { format.encode(in, out); };

template <class T, class Shared>
struct FormatFunctions {
  struct Converter {
    T format;
    Buffer out{};
  };

  template <class Made, class... Arguments>
  static Made make(void* instance, const Arguments&... arguments) {
    if constexpr (std::is_constructible_v<Made, std::add_lvalue_reference_t<Shared>, const Arguments&...>) {
      return Made(*static_cast<ModuleInstance<Shared>*>(static_cast<ModuleInfo*>(instance))->object,
                  arguments...);
    } else {
      return Made(arguments...);
    }
  }

  template <class Body>
  static shoal_status attempt(const shoal_writer* error, const Body& body) noexcept {
    try {
      body();
      return SHOAL_STATUS_OK;
    } catch (const Retry&) {
      return report_exception(error, SHOAL_STATUS_RETRY);
    } catch (...) {
      return report_exception(error);
    }
  }

  template <class Call>
  static shoal_status convert(void* converter, const shoal_format_input& abi, shoal_format_output& output,
                              const shoal_writer* error, const Call& call) noexcept {
    return attempt(error, [&] {
      Converter& own = *static_cast<Converter*>(converter);
      FormatInput input{to_view(abi.bytes), abi.codec, to_view(abi.topic), RecordPart{abi.part}};
      if (abi.record != nullptr) input.record.emplace(*abi.record);
      own.out.clear();
      using Name = decltype(call(own.format, input, own.out));
      if constexpr (std::is_void_v<Name>) {
        call(own.format, input, own.out);
      } else {
        static_assert(std::is_same_v<Name, std::string_view>, "a format returns void or std::string_view");
        output.type_name = to_abi(call(own.format, input, own.out));
      }
      output.bytes = to_abi(own.out.view());
    });
  }

  static Converter* new_converter(void* instance) { return new Converter{make<T>(instance)}; }
  template <class Writer>
  static Writer* new_writer(void* instance, const FormatSink& sink) {
    return new Writer(make<Writer>(instance, sink));
  }

  static shoal_status create(void* instance, const shoal_writer* error, void** converter) noexcept {
    return attempt(error, [&] { *converter = new_converter(instance); });
  }
  static void destroy(void* converter) noexcept { delete static_cast<Converter*>(converter); }

  static shoal_status decode(void* converter, const shoal_format_input* input, shoal_format_output* output,
                             const shoal_writer* error) noexcept {
    return convert(converter, *input, *output, error,
                   [](T& format, const FormatInput& in, Buffer& out) { return format.decode(in, out); });
  }
  static shoal_status describe(void* converter, const shoal_format_input* input, shoal_format_output* output,
                               const shoal_writer* error) noexcept {
    return convert(converter, *input, *output, error,
                   [](T& format, const FormatInput& in, Buffer& out) { return format.describe(in, out); });
  }

  static shoal_status open_writer(void* instance, const shoal_format_sink* abi, const shoal_writer* error,
                                  void** writer) noexcept {
    return attempt(error, [&] {
      if constexpr (HasSinkWriter<T>) {
        const FormatSink sink{to_view(abi->topic),   RecordPart{abi->part},
                              to_view(abi->subject), to_view(abi->schema_name),
                              to_view(abi->schema),  (abi->flags & SHOAL_SINK_CHECK_ONLY) != 0};
        *writer = new_writer<typename T::Writer>(instance, sink);
      }
    });
  }
  static void close_writer([[maybe_unused]] void* writer) noexcept {
    if constexpr (HasSinkWriter<T>) delete static_cast<typename T::Writer*>(writer);
  }
  static shoal_status encode(void* converter, const void* writer, const shoal_format_input* input,
                             shoal_format_output* output, const shoal_writer* error) noexcept {
    return convert(converter, *input, *output, error, [&](T& format, const FormatInput& in, Buffer& out) {
      if constexpr (HasSinkWriter<T>) {
        format.encode(*static_cast<const typename T::Writer*>(writer), in, out);
      } else {
        format.encode(in, out);
      }
    });
  }
};

template <class Shared, class T>
constexpr shoal_format format_table(const FormatType<T>& type) {
  using Functions = FormatFunctions<T, Shared>;
  shoal_format table{};
  table.size = sizeof table;
  table.name = type.name;
  table.create = &Functions::create;
  table.destroy = &Functions::destroy;
  if constexpr (DecodesRecords<T>) table.decode = &Functions::decode;
  if constexpr (DescribesRecords<T>) table.describe = &Functions::describe;
  if constexpr (EncodesRecords<T>) {
    table.open_writer = &Functions::open_writer;
    table.close_writer = &Functions::close_writer;
    table.encode = &Functions::encode;
  }
  return table;
}

template <const auto& definition>
struct FormatFactory {
  using Shared = typename std::remove_cvref_t<decltype(definition)>::Shared;

  static constexpr const char* id = SHOAL_FORMAT_FACTORY_ID;
  static constexpr auto formats = std::apply(
      [](const auto&... type) { return std::array{format_table<Shared>(type)...}; }, definition.parts);
  static constexpr shoal_format_factory table{sizeof(shoal_format_factory), formats.size(), formats.data()};
};

}  // namespace shoal::detail
