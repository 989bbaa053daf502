// Goal: JSON comes out on one line or indented, and otherwise as it was. Method: blanks everywhere, texts
// that look like structure.
#include "host/command/output/json_line.hpp"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

namespace shoal::command {
namespace {

TEST(OnOneLine, TakesAwayBlanksBetweenValuesOnly) {
  EXPECT_EQ(on_one_line("{\n  \"a b\" : [ 1 ,\t2 ] ,\r\n \"c\":\"d  e\"\n}\n"),
            R"({"a b":[1,2],"c":"d  e"})");
}

TEST(OnOneLine, KeepsTextsWithQuotesAndBackslashes) {
  EXPECT_EQ(on_one_line(R"( "a \" b \\" , "c d" )"), R"("a \" b \\","c d")");
}

TEST(OnOneLine, KeepsNumbersDigitForDigit) {
  EXPECT_EQ(on_one_line("[18446744073709551616, 1.0, 1e400]"), "[18446744073709551616,1.0,1e400]");
}

TEST(OnOneLine, EscapesOnlyWhatCouldSteerATerminal) {
  EXPECT_EQ(on_one_line("\"\x7f~é\xc2\x9b\xc2 €\xff\""), R"("\u007f~é\u009b\ufffd €\ufffd")");
  EXPECT_EQ(on_one_line(R"("cut off \)"), R"("cut off \)");
}

TEST(IndentedJson, HasTheLayoutOfTheJsonLibrary) {
  for (const char* json : {"null", R"( "a, b" )", "[ ]", "{\n}", "[[],{},[[1]],[{}]]",
                           R"({"z:{" : ["[", "\\", "\"],"], "a": {"]": {"é": true}, "": [1.5, -2]}})"})
    EXPECT_EQ(indented_json(json), nlohmann::ordered_json::parse(json).dump(2) + "\n");
}

TEST(IndentedJson, KeepsNumbersDigitForDigit) {
  EXPECT_EQ(indented_json("[18446744073709551617,1.10]"), "[\n  18446744073709551617,\n  1.10\n]\n");
}

}  // namespace
}  // namespace shoal::command
