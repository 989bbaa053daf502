# One Kafka broker and three Shoal hosts, for development. See docs/operations/compose.md.
name: shoal

x-container: &container
  image: ${SHOAL_IMAGE:-localhost/shoal:0.4.0}
  read_only: true
  tmpfs: ["/tmp:exec,mode=1777"]  # `shoal module check` loads a copy from there

x-host: &host
  <<: *container
  depends_on:
    kafka: {condition: service_healthy}
    keys: {condition: service_completed_successfully}
  healthcheck:
    test: [CMD, shoal, status]
    interval: 5s
    start_period: 2m
  # A host exits when the cluster downs it, and joins again when it is restarted.
  restart: on-failure
  # A host drains its ingress for 5 s, and then has 20 s to hand over its shards.
  stop_grace_period: 40s

services:
  kafka:
    image: docker.io/apache/kafka:4.2.2
    environment:
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_LISTENERS: INSIDE://0.0.0.0:19092,OUTSIDE://0.0.0.0:9092,CONTROLLER://127.0.0.1:9093
      KAFKA_ADVERTISED_LISTENERS: INSIDE://kafka:19092,OUTSIDE://127.0.0.1:9092
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT,CONTROLLER:PLAINTEXT
      KAFKA_INTER_BROKER_LISTENER_NAME: INSIDE
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@127.0.0.1:9093
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
      KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: 1
      KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: 1
      KAFKA_AUTO_CREATE_TOPICS_ENABLE: "false"
      KAFKA_NUM_PARTITIONS: 6
      KAFKA_LOG_DIRS: /var/lib/kafka/data
    healthcheck:
      test: [CMD, /opt/kafka/bin/kafka-topics.sh, --bootstrap-server, "kafka:19092", --list]
      interval: 15s
      start_period: 2m
    ports: ["127.0.0.1:9092:9092"]
    volumes: ["kafka:/var/lib/kafka/data"]

  # Creates the keys and a token on the first start. A volume at this path belongs to the image's user.
  keys:
    <<: *container
    entrypoint: [sh, -ec]
    command:
      - |
        [ ! -s admin.token ] || exit 0
        umask 077
        rm -f cluster.key allowed-keys tokens
        shoal key generate cluster.key
        shoal key allow allowed-keys 'shoal-*' cluster.key
        [ -s module.key ] || openssl rand -hex 32 >module.key
        shoal token add admin --file tokens --allow admin >admin.token
    volumes: ["keys:/var/lib/shoal"]

  shoal-1:
    <<: *host
    environment: {SHOAL_NODE__NAME: shoal-1, SHOAL_CLUSTER__ADVERTISE: "shoal-1:25520"}
    ports: ["127.0.0.1:8081:8080"]
    volumes: [".:/etc/shoal:ro,z", "keys:/keys:ro", "shoal-1:/var/lib/shoal"]

  shoal-2:
    <<: *host
    environment: {SHOAL_NODE__NAME: shoal-2, SHOAL_CLUSTER__ADVERTISE: "shoal-2:25520"}
    ports: ["127.0.0.1:8082:8080"]
    volumes: [".:/etc/shoal:ro,z", "keys:/keys:ro", "shoal-2:/var/lib/shoal"]

  shoal-3:
    <<: *host
    environment: {SHOAL_NODE__NAME: shoal-3, SHOAL_CLUSTER__ADVERTISE: "shoal-3:25520"}
    ports: ["127.0.0.1:8083:8080"]
    volumes: [".:/etc/shoal:ro,z", "keys:/keys:ro", "shoal-3:/var/lib/shoal"]

volumes:
  kafka:
  keys:
  shoal-1:
  shoal-2:
  shoal-3:
