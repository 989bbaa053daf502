#pragma once
// The testkit runs the entities of a module that is linked into the test program, through the same ABI that a
// host uses, with a simulated clock. It depends only on the standard library, and works with any test
// framework. Kit tests one entity type in isolation. Pipeline runs all types of the module and delivers the
// messages between them.
//
//   shoal::testkit::Kit kit("aircraft");
//   auto turn = kit.record("flight", {.key = "N14228", .value = R"({"dep_time": 517, …})"});
//   EXPECT_EQ(turn.status, shoal::Status::ok);
//   EXPECT_EQ(kit.ask("N14228", "summary").reply->body, R"({"flights":1,…})");

#include "shoal/testkit/kit.hpp"
#include "shoal/testkit/pipeline.hpp"
