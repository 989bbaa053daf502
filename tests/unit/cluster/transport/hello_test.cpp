// Goal: greetings come as they went, the bytes of version 1 stay what they are, and what is none is refused
// by name. Method: each kind there and back, cut at every byte, and with each field wrong.
#include "cluster/transport/hello.hpp"

#include <gtest/gtest.h>

#include <string>

namespace shoal::transport {
namespace {

const Hello hello{"c", {"n", "h:1", cluster::Uid{0x0102030405060708}}, SessionId{9}};
const Progresses some_progress{{{},
                                {FrameNumber{2}, FrameNumber{1}},
                                {FrameNumber{4}, FrameNumber{3}},
                                {FrameNumber{6}, FrameNumber{5}}}};

std::string hello_refusal(const std::string& frame) {
  const auto greeting = decode_greeting(frame);
  return greeting ? "" : greeting.error().message;
}

TEST(HelloTest, EachKindComesAsItWent) {
  const auto came = decode_greeting(encode(hello));
  ASSERT_TRUE(came);
  EXPECT_EQ(std::get<Hello>(came.value()).cluster_name, hello.cluster_name);
  EXPECT_EQ(std::get<Hello>(came.value()).from, hello.from);
  EXPECT_EQ(std::get<Hello>(came.value()).session, hello.session);
  const auto welcome = decode_greeting(encode(Welcome{hello.from, some_progress}));
  ASSERT_TRUE(welcome);
  EXPECT_EQ(std::get<Welcome>(welcome.value()).from, hello.from);
  EXPECT_EQ(std::get<Welcome>(welcome.value()).progress, some_progress);
  const auto refusal = decode_greeting(encode(Refusal{"because"}));
  ASSERT_TRUE(refusal);
  EXPECT_EQ(std::get<Refusal>(refusal.value()).reason, "because");
}

TEST(HelloTest, TheBytesStayWhatTheyAre) {
  const auto u64 = [](char low) { return low + std::string(7, '\0'); };
  EXPECT_EQ(encode(hello),
            std::string("\0\x01\x01\0c\x01\0n\x03\0h:1\x08\x07\x06\x05\x04\x03\x02\x01", 21) + u64(9));
  EXPECT_EQ(encode(Acknowledgement{some_progress}),
            "\x04\x01" + u64(2) + u64(1) + u64(4) + u64(3) + u64(6) + u64(5));
  EXPECT_EQ(encode(AckRequest{}), "\x05\x01");
  EXPECT_EQ(encode(Welcome{hello.from}).substr(0, 2), std::string("\x01\x01", 2));
  EXPECT_EQ(encode(Refusal{"no"}), std::string("\x02\x01\x02\0no", 6));
}

TEST(HelloTest, AGreetingIsToldByItsFirstByte) {
  EXPECT_TRUE(is_greeting(encode(hello)));
  EXPECT_TRUE(is_greeting(encode(Refusal{""})));
  EXPECT_FALSE(is_greeting(""));
  EXPECT_FALSE(is_greeting("\x03"));
  EXPECT_FALSE(is_greeting("\xff"));
}

TEST(HelloTest, WhatIsNoneIsRefusedByName) {
  for (const Greeting& greeting :
       {Greeting{hello}, Greeting{Welcome{hello.from}}, Greeting{Refusal{"no"}}, Greeting{Acknowledgement{}},
        Greeting{AckRequest{}}, Greeting{Challenge{"proof"}}, Greeting{KeyedHello{hello, "proof"}}}) {
    const std::string bytes = encode(greeting);
    for (std::size_t size = 0; size < bytes.size(); ++size)
      EXPECT_NE(hello_refusal(bytes.substr(0, size)), "") << size;
    EXPECT_EQ(hello_refusal(bytes + "x"), "an invalid greeting: greeting has trailing bytes");
  }
  std::string newer = encode(hello);
  newer[1] = 2;
  EXPECT_NE(hello_refusal(newer).find("version 2"), std::string::npos);
  EXPECT_NE(hello_refusal(newer).find("run compatible Shoal versions on all hosts"), std::string::npos);
  EXPECT_EQ(hello_refusal("\x03\x01"), "an invalid greeting: kind is not a greeting");
  Hello wrong = hello;
  wrong.from.name.clear();
  EXPECT_EQ(hello_refusal(encode(wrong)), "an invalid greeting: name is empty");
  wrong = hello;
  wrong.from.address.clear();
  EXPECT_EQ(hello_refusal(encode(wrong)), "an invalid greeting: address is empty");
  wrong = hello;
  wrong.from.uid = cluster::Uid{};
  EXPECT_EQ(hello_refusal(encode(wrong)), "an invalid greeting: uid is 0");
  Acknowledgement odd;
  odd.progress[1].taken = FrameNumber{1};
  EXPECT_EQ(hello_refusal(encode(odd)), "an invalid greeting: taken is more than received");
  odd.progress[1].received = FrameNumber{UINT64_MAX};
  EXPECT_EQ(hello_refusal(encode(odd)), "an invalid greeting: received is too high");
}

}  // namespace
}  // namespace shoal::transport
