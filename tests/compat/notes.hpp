#pragma once
// The messages that the sample modules share. An entity leaves work unfinished until it gets Open, and
// answers Show with notes on what it has done. Published samples depend on these modules' names and types.

#include <string>
#include <vector>

#include "shoal/shoal.hpp"

struct Open {};
struct Show {};

struct Text {
  std::string text;
  SHOAL_FIELDS(Text, text)

  void merge(const Text& later) { text += later.text; }
};

struct Notes {
  std::vector<std::string> notes;
  SHOAL_FIELDS(Notes, notes)
};
