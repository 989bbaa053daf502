#include "journal/kafka/kafka_credentials.hpp"

#include <openssl/err.h>
#include <openssl/ssl.h>

#include <cstring>
#include <ctime>
#include <functional>
#include <sstream>
#include <utility>

#include "journal/kafka/kafka_config.hpp"
#include "journal/kafka/kafka_function.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::journal {
namespace {

constexpr const char* oidc_secret_key = "sasl.oauthbearer.client.secret";

using OnTlsContext = std::function<void(SSL_CTX*)>;

// Creates a client, and passes its OpenSSL context to `on_context` before any connection uses it. librdkafka
// does not expose that context, but OpenSSL announces each new one: see CRYPTO_get_ex_new_index(3).
Result<KafkaHandle> make_observed_client(rd_kafka_type_t type, KafkaConfHandle conf,
                                         const OnTlsContext& on_context) {
  static thread_local const OnTlsContext* observer = nullptr;
  const auto announce = [](void* context, void*, CRYPTO_EX_DATA*, int, long, void*) {
    if (observer != nullptr) (*observer)(static_cast<SSL_CTX*>(context));
  };
  static const int index = SSL_CTX_get_ex_new_index(0, nullptr, announce, nullptr, nullptr);
  SHOAL_ASSERT(index >= 0);
  observer = &on_context;
  auto client = make_kafka_client(type, std::move(conf));
  observer = nullptr;
  return client;
}

// A client without brokers reads the files, so all of librdkafka's formats and checks apply.
Result<std::shared_ptr<SSL_CTX>> load_tls_files(KafkaKeys properties) {
  std::erase_if(properties, [](const auto& property) { return !property.first.starts_with("ssl."); });
  SHOAL_TRY(conf, make_kafka_conf("", {{}, properties, {{"security.protocol", "ssl"}, {"log_level", "0"}}}));
  SSL_CTX* context = nullptr;
  ::ERR_clear_error();
  const auto reader =
      make_observed_client(RD_KAFKA_PRODUCER, std::move(conf), [&](SSL_CTX* made) { context = made; });
  if (!reader) return reader.error();
  if (context == nullptr) {
    return error(ErrorCode::bad_config,
                 "kafka: this librdkafka has a private copy of OpenSSL, so its certificates could not be "
                 "renewed: use one that links the system's OpenSSL, as the one in Shoal's package does");
  }
  ::SSL_CTX_up_ref(context);
  return std::shared_ptr<SSL_CTX>(context, ::SSL_CTX_free);
}

// The files may be half written whenever a client is created.
Result<void> remove_tls_files(rd_kafka_conf_t* conf) {
  for (const char* key : {"ssl.certificate.location", "ssl.certificate.pem", "ssl.key.location",
                          "ssl.key.pem", "ssl.keystore.location", "ssl.crl.location", "ssl.ca.pem"}) {
    const auto removed = rd_kafka_conf_set(conf, key, nullptr, nullptr, 0);
    SHOAL_ASSERT(removed == RD_KAFKA_CONF_OK);
  }
  // No handshake searches this directory. It keeps librdkafka from loading the system's CAs.
  return set_kafka_key(conf, "ssl.ca.location", "/");
}

// Splits "KEY=VALUE,KEY=VALUE".
std::vector<std::string> extensions_of(const std::string& text) {
  std::vector<std::string> parts;
  std::istringstream pairs(text);
  for (std::string pair; std::getline(pairs >> std::ws, pair, ',');) {
    const std::size_t equals = pair.find('=');
    parts.push_back(pair.substr(0, equals));
    parts.push_back(equals == std::string::npos ? "" : pair.substr(equals + 1));
  }
  return parts;
}

// librdkafka uses the lifetime only to ask for the next token, but the host renews it unasked.
void set_token(rd_kafka_t* client, const KafkaLogin& login) {
  const auto never = std::chrono::system_clock::now().time_since_epoch() + std::chrono::years(10);
  std::vector<const char*> extensions;
  for (const std::string& part : login.token_extensions) extensions.push_back(part.c_str());
  KafkaErrorText text{};
  if (rd_kafka_oauthbearer_set_token(client, login.token->c_str(), never / std::chrono::milliseconds(1), "",
                                     extensions.data(), extensions.size(), text.data(),
                                     text.size()) != RD_KAFKA_RESP_ERR_NO_ERROR)
    rd_kafka_oauthbearer_set_token_failure(client, text.data());
}

std::chrono::sys_seconds seconds_of(const ASN1_TIME* time) {
  std::tm parts{};
  ::ASN1_TIME_to_tm(time, &parts);
  return std::chrono::sys_seconds(std::chrono::seconds(::timegm(&parts)));
}

}  // namespace

Result<KafkaLogin> KafkaLogin::load(const KafkaKeys& properties) {
  KafkaLogin login;
  for (const auto& [key, value] : properties) {
    if (key == "sasl.username") login.username = value;
    if (key == "sasl.password") login.password = value;
    if (key == oidc_secret_key) login.oidc_secret = value;
    if (key == "sasl.oauthbearer.extensions") login.token_extensions = extensions_of(value);
    if (key == "security.protocol" && ::strcasestr(value.c_str(), "ssl") != nullptr) {
      SHOAL_TRY(tls, load_tls_files(properties));
      login.tls = std::move(tls);
    }
  }
  return login;
}

std::optional<KafkaLogin::Validity> KafkaLogin::certificate_validity() const {
  const X509* certificate = tls ? ::SSL_CTX_get0_certificate(tls.get()) : nullptr;
  if (certificate == nullptr) return std::nullopt;
  return Validity{seconds_of(::X509_get0_notBefore(certificate)),
                  seconds_of(::X509_get0_notAfter(certificate))};
}

KafkaLogin KafkaCredentials::login() const {
  const std::lock_guard lock(login_mutex_);
  return login_;
}

void KafkaCredentials::replace(KafkaLogin login) {
  {
    const std::lock_guard lock(login_mutex_);
    std::swap(login_, login);
  }
  const std::lock_guard lock(clients_mutex_);
  for (rd_kafka_t* client : clients_) update(client, login);
}

Result<KafkaHandle> KafkaCredentials::make_client(rd_kafka_type_t type, KafkaConfHandle conf) {
  const KafkaLogin current = login();
  if (current.tls) SHOAL_TRYV(remove_tls_files(conf.get()));
  if (!current.username.empty()) SHOAL_TRYV(set_kafka_key(conf.get(), "sasl.username", current.username));
  if (!current.password.empty()) SHOAL_TRYV(set_kafka_key(conf.get(), "sasl.password", current.password));
  if (!current.oidc_secret.empty()) {
    SHOAL_TRYV(set_kafka_key(conf.get(), oidc_secret_key, current.oidc_secret));
    rd_kafka_conf_set_background_event_cb(conf.get(), on_background_event);
  }
  // The client's one request for a token then stays out of the queues that its owner polls.
  if (current.token) rd_kafka_conf_enable_sasl_queue(conf.get(), 1);
  const auto on_context = [this](SSL_CTX* context) {
    SSL_CTX_set_app_data(context, this);
    ::SSL_CTX_set_info_callback(context, on_tls_event);
  };
  SHOAL_TRY(client, make_observed_client(type, std::move(conf), on_context));
  client.get_deleter().credentials = shared_from_this();
  const std::lock_guard lock(clients_mutex_);
  clients_.insert(client.get());
  update(client.get(), current);  // it may have been replaced meanwhile
  return client;
}

// librdkafka has no function that replaces the OIDC secret, but reads it from the client's configuration for
// each token request. Only the background thread reads it, so that thread must also change it. The result of
// any admin request makes it call this function.
void KafkaCredentials::on_background_event(rd_kafka_t* client, rd_kafka_event_t* event, void*) {
  const KafkaEventHandle owned(event);
  if (rd_kafka_event_type(event) != RD_KAFKA_EVENT_DESCRIBECLUSTER_RESULT) return;
  const KafkaLogin current = static_cast<KafkaCredentials*>(rd_kafka_event_opaque(event))->login();
  auto* const conf = const_cast<rd_kafka_conf_t*>(rd_kafka_conf(client));
  const auto changed = rd_kafka_conf_set(conf, oidc_secret_key, current.oidc_secret.c_str(), nullptr, 0);
  SHOAL_ASSERT(changed == RD_KAFKA_CONF_OK);
}

void KafkaCredentials::update(rd_kafka_t* client, const KafkaLogin& former) {
  const KafkaLogin current = login();
  if (current.token && !current.token->empty()) set_token(client, current);
  if (current.oidc_secret != former.oidc_secret) {
    rd_kafka_AdminOptions_t* options = rd_kafka_AdminOptions_new(client, RD_KAFKA_ADMIN_OP_DESCRIBECLUSTER);
    rd_kafka_AdminOptions_set_request_timeout(options, 1, nullptr, 0);
    rd_kafka_AdminOptions_set_opaque(options, this);
    const auto describe_cluster =
        find_kafka_function<decltype(rd_kafka_DescribeCluster)>("rd_kafka_DescribeCluster");
    SHOAL_ASSERT(describe_cluster != nullptr);
    describe_cluster(client, options, KafkaQueueHandle(rd_kafka_queue_get_background(client)).get());
    rd_kafka_AdminOptions_destroy(options);
  }
  if (current.password.empty()) return;
  const rd_kafka_error_t* failure =
      rd_kafka_sasl_set_credentials(client, current.username.c_str(), current.password.c_str());
  SHOAL_ASSERT(failure == nullptr);  // it fails only for null arguments
}

// If one of these calls fails, so does the handshake, and librdkafka reconnects.
void KafkaCredentials::on_tls_event(const SSL* connection, int event, int) {
  if (event != SSL_CB_HANDSHAKE_START) return;
  const auto* self = static_cast<KafkaCredentials*>(SSL_CTX_get_app_data(::SSL_get_SSL_CTX(connection)));
  const std::shared_ptr<SSL_CTX> from = self->login().tls;
  SSL* to = const_cast<SSL*>(connection);
  SSL_set1_verify_cert_store(to, ::SSL_CTX_get_cert_store(from.get()));
  SSL_set1_chain_cert_store(to, ::SSL_CTX_get_cert_store(from.get()));
  X509* certificate = ::SSL_CTX_get0_certificate(from.get());
  EVP_PKEY* key = ::SSL_CTX_get0_privatekey(from.get());
  if (certificate == nullptr || key == nullptr) return;
  STACK_OF(X509)* chain = nullptr;
  SSL_CTX_get0_chain_certs(from.get(), &chain);
  ::SSL_use_cert_and_key(to, certificate, key, chain, 1);
}

// Only GroupMember joins a group, and leaves it itself, so destroying a client must not wait for a broker.
void KafkaClientDeleter::operator()(rd_kafka_t* client) const noexcept {
  if (credentials) {
    const std::lock_guard lock(credentials->clients_mutex_);
    credentials->clients_.erase(client);
  }
  rd_kafka_destroy_flags(client, RD_KAFKA_DESTROY_F_NO_CONSUMER_CLOSE);
}

}  // namespace shoal::journal
