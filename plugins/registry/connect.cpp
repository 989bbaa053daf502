// The format `connect`: Kafka Connect's JSON with its schema in each record, which is Debezium's default.

#include <string_view>

#include "connect_converter.hpp"
#include "shoal/format.hpp"
#include "shoal/shoal.hpp"

namespace shoal::registry {
namespace {

class ConnectFormat {
 public:
  std::string_view decode(const FormatInput& input, Buffer& out) {
    return converter_.decode({input.bytes, input.codec}, workspace_, out);
  }
  std::string_view describe(const FormatInput& input, Buffer& out) {
    return converter_.describe({input.bytes}, out);
  }

 private:
  ConnectConverter converter_;
  Workspace workspace_;
};

}  // namespace
}  // namespace shoal::registry

SHOAL_MODULE("connect", "1.0.0", shoal::format<shoal::registry::ConnectFormat>("connect"))
