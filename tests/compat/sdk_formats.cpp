// Usage: compat_sdk_formats SHELF_MODULE [POST_MODULE]. Prints a line "NAME HEX" for each state and row that
// these modules and the linked meter write.
#include <dlfcn.h>

#include <cstdio>

#include "shoal/json.hpp"
#include "shoal/referenced.hpp"
#include "shoal/testkit/kit.hpp"

namespace {

using shoal::testkit::Kit;

void print(const std::string& name, std::string_view bytes) {
  std::printf("sdk.%s ", name.c_str());
  for (const char byte : bytes) std::printf("%02x", static_cast<unsigned char>(byte));
  std::printf("\n");
}

void print_entity(Kit& kit) {
  print(kit.type().name, kit.save("one"));
  std::map<std::string, int> counts;
  for (const auto& [key, value] : kit.rows("one")) {
    const std::string collection = key.substr(0, key.find('\0'));
    print(collection + "." + std::to_string(counts[collection]++), key + "=" + value);
  }
}

const shoal_module* load(const char* path) {
  void* const entry = dlsym(dlopen(path, RTLD_NOW), SHOAL_MODULE_ENTRY_NAME);
  return reinterpret_cast<decltype(&shoal_module_entry)>(entry)();
}

void print_collections(const char* path) {
  Kit kit("shelf", {.module = load(path)});
  kit.tell("one", "fill", "{}");
  print_entity(kit);
}

// The watermark lies between the readings, so the operators have both incoming and admitted items.
void print_operators() {
  const auto at = [](char digit) { return shoal::Timestamp{std::chrono::seconds(digit - '0')}; };
  Kit kit("meter", {.time = shoal::testkit::TimeFrom::timestamp});
  for (const std::string text : {"L1", "R2", "R5"})
    kit.record("reading", {.key = "one", .value = R"({"text":")" + text + "\"}", .timestamp = at(text[1])});
  kit.advance_watermark(at('4'));
  print_entity(kit);
}

void print_joins(const char* path) {
  {
    Kit kit("crate", {.module = load(path), .time = shoal::testkit::TimeFrom::timestamp});
    kit.tell("one", "fill", "{}");
    for (const std::string text : {"L", "R", "seen"})
      kit.record("scan", {.key = "one", .value = R"({"text":")" + text + "\"}"});
    print_entity(kit);
  }
  Kit kit("courier", {.module = load(path)});
  kit.tell("one", "put", R"({"text":"Ada"})");
  const shoal::JoinRequest request{shoal::detail::JoinAction::subscribe, "crate", "courier", "two", 3};
  kit.tell("one", "join-request", shoal::encode(shoal::json, request));
  print_entity(kit);
}

}  // namespace

int main(int count, char** arguments) {
  if (count < 2) return 2;
  print_collections(arguments[1]);
  print_operators();
  if (count > 2) print_joins(arguments[2]);
}
