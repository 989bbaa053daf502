#pragma once
// KafkaCredentials holds the login that a host's Kafka clients use for their next connections, and lets it be
// replaced while the clients run. Open connections are not affected. The clients share the ownership of the
// object. [any-thread]
//
// librdkafka can replace a password or a token, but reads certificates only when it creates a client. The
// clients therefore get no TLS files. Instead, OpenSSL calls this class at the start of each handshake.

#include <chrono>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "journal/kafka/kafka_handles.hpp"

struct ssl_ctx_st;
struct ssl_st;

namespace shoal::journal {

struct KafkaLogin {
  struct Validity {
    std::chrono::sys_seconds from;
    std::chrono::sys_seconds until;
  };

  // Takes the login from librdkafka's properties, and reads the TLS files that they name. Fails with
  // bad_config if a file is unusable, or if librdkafka has a private copy of OpenSSL.
  static Result<KafkaLogin> load(const KafkaKeys& properties);

  // Returns nullopt if there is no client certificate.
  std::optional<Validity> certificate_validity() const;

  std::string username;
  std::string password;     // empty unless the mechanism is PLAIN or SCRAM
  std::string oidc_secret;  // empty unless librdkafka requests its own tokens
  // An OAUTHBEARER token. It is empty until the host has one, and nullopt if the host does not provide it.
  std::optional<std::string> token;
  std::vector<std::string> token_extensions;  // SASL extensions (RFC 7628), as keys and values in turn
  std::shared_ptr<ssl_ctx_st> tls;  // the client's certificate and key, and the trusted CAs; null without TLS
};

class KafkaCredentials : public std::enable_shared_from_this<KafkaCredentials> {
 public:
  explicit KafkaCredentials(KafkaLogin login) : login_(std::move(login)) {}

  KafkaLogin login() const;
  void replace(KafkaLogin login);

  // Like `make_kafka_client`, but the current login overrides the one in `conf`.
  Result<KafkaHandle> make_client(rd_kafka_type_t type, KafkaConfHandle conf);

 private:
  friend KafkaClientDeleter;

  static void on_tls_event(const ssl_st* connection, int event, int);
  static void on_background_event(rd_kafka_t* client, rd_kafka_event_t* event, void*);
  void update(rd_kafka_t* client, const KafkaLogin& former);

  // librdkafka's threads take only `login_mutex_`, which is never held during a call of librdkafka.
  mutable std::mutex login_mutex_;
  KafkaLogin login_;
  std::mutex clients_mutex_;
  std::set<rd_kafka_t*> clients_;
};

}  // namespace shoal::journal
