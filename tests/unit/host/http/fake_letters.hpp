#pragma once
// FakeLetters answers each request about pending dead letters with one letter, unless `outcome_of` fails.

#include <functional>
#include <string>
#include <utility>

#include "host/api/pending_letters.hpp"

namespace shoal::management {

struct FakeLetters : PendingLettersApi {
  void scan(LetterScan scan, Callback<PendingLetters> done) override {
    finish(scan.cursor, {{{"c", "aircraft", "flight", "turn_failed", "no * left"}}, {letter}}, done);
  }
  void scan_bodies(LetterBodyScan scan, Callback<LetterBodies> done) override {
    finish(scan.cursor, {{{letter, scan.type, "N1", "flight", "record", "turn_failed", "", "", {{"h"}}}}},
           done);
  }
  void replay(LetterBatch batch, Callback<SettledBatch> done) override { finish(batch.note, {{1}}, done); }
  void discard(LetterBatch batch, Callback<SettledBatch> done) override {
    finish(batch.note, {{0, 1}}, done);
  }

  template <class T>
  void finish(const std::string& name, T reply, const Callback<T>& done) {
    if (const Result<int> outcome = outcome_of(name); !outcome) return done(outcome.error());
    done(std::move(reply));
  }

  PendingLetter letter{"i", "c", "letters/0/1"};
  std::function<Result<int>(const std::string&)> outcome_of = [](const std::string&) { return 0; };
};

}  // namespace shoal::management
