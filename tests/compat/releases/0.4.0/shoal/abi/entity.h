/* Shoal module ABI, extension "shoal.entity/1": entity types and their turns. A turn is one entity's
 * handling of one message.
 *
 * Unless stated otherwise, a type's functions run on the lane that owns the entity's
 * shard, one at a time per entity. A `shoal_turn` and everything that it points to are valid only during
 * the call that it is passed to. */
#ifndef SHOAL_ABI_ENTITY_H
#define SHOAL_ABI_ENTITY_H

#include "shoal/abi/base.h"

#ifdef __cplusplus
extern "C" {
#endif

#define SHOAL_ENTITY_FACTORY_ID "shoal.entity/1"

#define SHOAL_ENTITY_ID_BYTES_MAX 1024u
#define SHOAL_REPLY_TOKEN_BYTES_MAX 64u
#define SHOAL_ROW_KEY_BYTES_MAX 1024u
#define SHOAL_PARALLELISM_MAX 16384u
#define SHOAL_BATCH_SIZE_MAX 10000u
#define SHOAL_BATCH_WAIT_MS_MAX 1000u
#define SHOAL_RETRY_FOR_MS_MAX 604800000u /* 7 days */

/* The life-cycle phase of a call. abi/phases.h defines which effects each phase allows. */
typedef uint32_t shoal_phase;
enum {
  SHOAL_PHASE_CONSTRUCT = 1,
  SHOAL_PHASE_RECEIVE = 2,
  SHOAL_PHASE_REPLY = 3,
  SHOAL_PHASE_TIMER = 4,
  SHOAL_PHASE_RECEIVE_TIMEOUT = 5,
  SHOAL_PHASE_REMINDER = 6,
  SHOAL_PHASE_STOP = 7,
  SHOAL_PHASE_APPLY = 8, /* inside `persist` and during recovery; allows no effects */
  SHOAL_PHASE_ALARM = 9,
  SHOAL_PHASE_BATCH = 10 /* an item of `receive_batch` */
};

/* Whether watermarks cover a turn. A type is timed if it has `upstream`, or its sources have `time`. */
typedef uint32_t shoal_timing;
enum {
  SHOAL_TIMING_NONE = 0,    /* the type is not timed */
  SHOAL_TIMING_UNTIMED = 1, /* the type is timed, but this turn is not */
  SHOAL_TIMING_TIMED = 2    /* an alarm; or a record, or an upstream type's reliable tell, that is not late */
};

/* A header of a Kafka record. Frozen. */
typedef struct shoal_header {
  shoal_bytes name;  /* UTF-8 */
  shoal_bytes value; /* may be null */
} shoal_header;

/* A borrowed Kafka record. */
typedef struct shoal_record {
  uint32_t size; /* sizeof(shoal_record) */
  int32_t partition;
  shoal_bytes topic;
  int64_t offset;
  int64_t timestamp_ms; /* since the Unix epoch; -1 if the record has no timestamp */
  shoal_bytes key;      /* may be null */
  shoal_bytes value;    /* may be null */
  void* state;          /* private to the host */
  /* Gets the header at the zero-based `index`. Returns NOT_FOUND if the index is out of range. */
  shoal_status (*header)(const struct shoal_record* record, uint32_t index, shoal_header* header);
  shoal_bytes group; /* the consumer group that the source commits to; may be null */
  /* What the source has derived from the key and the value. */
  shoal_bytes entity_id; /* null if the key is the entity's id */
  shoal_bytes body;      /* the value in its message's codec; null unless a format has converted it */
  uint32_t message;      /* private to the host */
  shoal_timing timing;   /* private to the host */
  int64_t event_time_ms; /* private to the host */
  uint64_t behind;       /* private to the host */
} shoal_record;

/* An id and a payload that the module chooses. The host passes them back unchanged with the reply, timer
 * or reminder. Frozen. */
typedef struct shoal_continuation {
  uint32_t id;
  uint32_t reserved;
  shoal_bytes payload; /* at most 64 KiB */
} shoal_continuation;

/* Identifies a pending ask. It may be stored and used in a later turn. Frozen. */
typedef struct shoal_reply_token {
  uint32_t token_size; /* the number of bytes used in `bytes` */
  uint8_t bytes[SHOAL_REPLY_TOKEN_BYTES_MAX];
} shoal_reply_token;

typedef struct shoal_reply {
  uint32_t size;       /* sizeof(shoal_reply) */
  shoal_status status; /* OK, or the reason why the ask failed */
  shoal_codec codec;
  uint32_t reserved;
  shoal_bytes body; /* the reply if the status is OK; otherwise a UTF-8 error message */
} shoal_reply;

typedef struct shoal_emit {
  uint32_t size; /* sizeof(shoal_emit) */
  uint32_t header_count;
  shoal_bytes sink;  /* name of a `[[sinks]]` entry */
  shoal_bytes key;   /* may be null */
  shoal_bytes value; /* may be null */
  const shoal_header* headers;
  /* Since the Unix epoch. -1 stands for the turn's `event_time_ms`, or for the time of sending if it has
   * none.
   */
  int64_t timestamp_ms;
  /* The codec of `value`. A sink with a format refuses BYTES. */
  shoal_codec codec;
  uint32_t reserved;
} shoal_emit;

/* Values for shoal_message.flags. Receipt flags are valid only with `ask`. The receiver then sees a tell
 * and cannot reply. Instead, the host calls `on_reply` with a receipt: OK with an empty body once the
 * requested level is reached, or else an error. `ask` returns UNSUPPORTED if the host cannot provide the
 * level. */
enum {
  SHOAL_MESSAGE_ONLY_IF_ACTIVE = 1u,    /* does not activate the entity */
  SHOAL_MESSAGE_RECEIPT_ACCEPTED = 2u,  /* the receiver's host has queued the message */
  SHOAL_MESSAGE_RECEIPT_PROCESSED = 4u, /* its turn has succeeded */
  SHOAL_MESSAGE_RECEIPT_PERSISTED = 6u, /* its turn's changes are committed to the journal */
  SHOAL_MESSAGE_RECEIPT = 6u            /* the mask for the level; 0 means no receipt */
};

/* A message to an entity. */
typedef struct shoal_message {
  uint32_t size; /* sizeof(shoal_message) */
  uint32_t flags;
  shoal_bytes type;    /* entity type name */
  shoal_bytes id;      /* entity id, 1..1024 bytes */
  shoal_bytes message; /* message name */
  shoal_codec codec;
  uint32_t timeout_ms;    /* asks: 1..86,400,000; tells: 0 */
  shoal_bytes body;       /* may be null */
  shoal_bytes request_id; /* may be null; at most 64 bytes; the receiver deduplicates by it */
} shoal_message;

typedef struct shoal_timer {
  uint32_t size; /* sizeof(shoal_timer) */
  uint32_t reserved;
  shoal_bytes name;     /* 1..255 bytes; replaces any timer with this name */
  uint64_t delay_ms;    /* until it first fires */
  uint64_t interval_ms; /* 0 fires once */
  shoal_continuation continuation;
} shoal_timer;

typedef struct shoal_reminder {
  uint32_t size; /* sizeof(shoal_reminder) */
  uint32_t reserved;
  shoal_bytes name;     /* 1..255 bytes; replaces any reminder with this name */
  int64_t due_ms;       /* since the Unix epoch */
  uint64_t interval_ms; /* 0 fires once */
  shoal_continuation continuation;
} shoal_reminder;

/* Converts the JSON of a replicated entity into an object of the module. The host caches the object, and
 * shares it between turns on all threads, so it must not be modified. The struct must have static storage
 * duration, because its address identifies the object's type. */
typedef struct shoal_decoder {
  uint32_t size; /* sizeof(shoal_decoder) */
  uint32_t reserved;
  /* Runs inside `read`, with that call's `context`. On success it must set `*object` to a non-NULL value. */
  shoal_status (*make)(void* context, shoal_bytes json, void** object);
  /* Called before the type's `release`, when no turn can use the object anymore. [any-thread] */
  void (*destroy)(void* object);
} shoal_decoder;

/* One entry of a durable entity's ordered map of bytes, which the host stores beside the entity's state.
 * Frozen. */
typedef struct shoal_row {
  shoal_bytes key;   /* 1..SHOAL_ROW_KEY_BYTES_MAX bytes, ordered as by memcmp */
  shoal_bytes value; /* may be empty */
} shoal_row;

/* Which row `row_seek` finds, relative to its key. */
typedef uint32_t shoal_seek;
enum { SHOAL_SEEK_EQUAL = 0, SHOAL_SEEK_AT_OR_AFTER = 1, SHOAL_SEEK_AFTER = 2, SHOAL_SEEK_BEFORE = 3 };

struct shoal_turn;

/* The effects that a turn can request. Every call copies its arguments. The host buffers effects, releases
 * them after the turn succeeds, and discards them if it fails. [lane] */
typedef struct shoal_effects {
  uint32_t size; /* sizeof(shoal_effects) */
  uint32_t reserved;
  /* Sets the reason why this turn fails. The dead letter keeps its first 1,024 bytes. Allowed in every
   * phase. */
  void (*set_error)(const struct shoal_turn* turn, shoal_bytes text);
  /* Gets the W3C traceparent of the message or record. Returns NOT_FOUND if it has none. */
  shoal_status (*traceparent)(const struct shoal_turn* turn, shoal_bytes* value);
  /* Replies to this turn's ask. Returns INVALID_ARGUMENT for a second reply, and NOT_FOUND if the message
   * is not an ask. */
  shoal_status (*reply)(const struct shoal_turn* turn, const shoal_reply* reply);
  shoal_status (*reply_token)(const struct shoal_turn* turn, shoal_reply_token* token);
  shoal_status (*reply_to)(const struct shoal_turn* turn, const shoal_reply_token* token,
                           const shoal_reply* reply);
  /* Produces a record to a sink. Returns NOT_FOUND for an unknown sink, and TOO_LARGE if the record
   * exceeds the sink's size limit. */
  shoal_status (*emit)(const struct shoal_turn* turn, const shoal_emit* emit);
  /* Sends a message without waiting for a reply. A tell to a durable type is reliable, unless it has the
   * flag ONLY_IF_ACTIVE: it takes effect exactly once and in order if the sender is durable, and at least
   * once if it is sent from the turn of a record. A durable sender's tell to another type runs at least once.
   * Any other tell is delivered at most once. */
  shoal_status (*tell)(const struct shoal_turn* turn, const shoal_message* message);
  /* Sends a request. Every ask results in exactly one `on_reply`, which activates the entity if necessary.
   * A durable entity's ask is part of its turn's log record, and survives a crash or a shard move. */
  shoal_status (*ask)(const struct shoal_turn* turn, const shoal_message* message,
                      const shoal_continuation* continuation);
  /* Forwards this turn's message to another entity, which replies to the original sender. The request id
   * is kept unless `message` has its own. */
  shoal_status (*forward)(const struct shoal_turn* turn, const shoal_message* message);
  /* Rejects this turn's message: its record becomes a dead letter with this reason. The turn does not
   * fail. */
  shoal_status (*dead_letter)(const struct shoal_turn* turn, shoal_bytes reason);
  shoal_status (*set_timer)(const struct shoal_turn* turn, const shoal_timer* timer);
  shoal_status (*cancel_timer)(const struct shoal_turn* turn, shoal_bytes name);
  shoal_status (*set_receive_timeout)(const struct shoal_turn* turn, uint64_t timeout_ms); /* 0 cancels it */
  shoal_status (*stash)(const struct shoal_turn* turn);   /* sets this turn's message aside */
  shoal_status (*unstash)(const struct shoal_turn* turn); /* redelivers all stashed messages, oldest first */
  /* Appends an event to the entity's log, and calls `apply` with it before returning. */
  shoal_status (*persist)(const struct shoal_turn* turn, uint32_t event_index, shoal_bytes event);
  shoal_status (*set_reminder)(const struct shoal_turn* turn, const shoal_reminder* reminder);
  shoal_status (*cancel_reminder)(const struct shoal_turn* turn, shoal_bytes name);
  /* Removes the entity from memory after this turn. The next message activates it again. */
  shoal_status (*passivate)(const struct shoal_turn* turn);
  /* Stops the entity after this turn. The next message creates a new incarnation. */
  shoal_status (*stop)(const struct shoal_turn* turn);
  /* Ends a durable entity after this turn, without `on_stop`, and deletes its state and reminders. The next
   * message creates a new entity. Returns UNSUPPORTED if the type is not durable. */
  shoal_status (*erase)(const struct shoal_turn* turn);
  /* Gets an entity of a replicated type from this host's memory. Sets `*object` to the decoded object, which
   * is valid until the turn ends, or to NULL if there is no such entity. Returns NOT_FOUND if the type is not
   * in `types.NAME.reads`, and the decoder's status if that fails. */
  shoal_status (*read)(const struct shoal_turn* turn, shoal_bytes type, shoal_bytes id,
                       const shoal_decoder* decoder, void* context, const void** object);
  /* Like `ask`, but the entity's ordered asks get their `on_reply` in the order in which they were made, with
   * this turn's Kafka record in `shoal_turn.record`. While `parallelism` (1..SHOAL_PARALLELISM_MAX) of them
   * are outstanding, the entity's next records wait. Each ask keeps a copy of the record; returns TOO_LARGE
   * if a turn's copies exceed 16 MiB. */
  shoal_status (*ordered_ask)(const struct shoal_turn* turn, const shoal_message* message,
                              const shoal_continuation* continuation, uint32_t parallelism);
  /* Like `ask`, but the host repeats the ask with one request id and growing pauses, also after a crash or a
   * shard move, while attempts time out, are lost, or end with OVERLOADED or UNAVAILABLE. The message's
   * timeout applies to each attempt. After `retry_for_ms` (1..SHOAL_RETRY_FOR_MS_MAX), `on_reply` gets
   * DEADLINE and the last error. `parallelism` is 0, or as in `ordered_ask`. Receipt flags are invalid.
   * Returns UNSUPPORTED if the asking type is not durable. */
  shoal_status (*retrying_ask)(const struct shoal_turn* turn, const shoal_message* message,
                               const shoal_continuation* continuation, uint32_t parallelism,
                               uint64_t retry_for_ms);
  /* Gets the request id of this turn's message: the one that its sender chose, or else the one that all
   * attempts of a retrying ask share. Returns NOT_FOUND if there is none. Allowed in every phase. */
  shoal_status (*request_id)(const struct shoal_turn* turn, shoal_bytes* value);
  /* Finds one of this entity's rows, and sees the changes that this turn has made. `key` may have any size.
   * The result is valid until the next `row_put` or `row_erase`, or the end of the turn. Returns NOT_FOUND if
   * there is no such row. The row functions return UNSUPPORTED unless the type has the flag ROWS. */
  shoal_status (*row_seek)(const struct shoal_turn* turn, shoal_bytes key, shoal_seek seek, shoal_row* row);
  /* Inserts or replaces a row. Returns TOO_LARGE if the key or this turn's changes exceed their limit.
   * A row function may block on a read of the state store. If that read fails, the host discards the turn at
   * its end, rebuilds the shard from its log, and retries the input. */
  shoal_status (*row_put)(const struct shoal_turn* turn, const shoal_row* row);
  /* Deletes a row. Returns NOT_FOUND if there is none, and TOO_LARGE if this turn's changes exceed their
   * limit. */
  shoal_status (*row_erase)(const struct shoal_turn* turn, shoal_bytes key);
  /* Schedules `on_alarm` for when the watermark exceeds `time_ms` (since the Unix epoch). An entity has one
   * alarm, which keeps the earlier time. Returns UNSUPPORTED unless the turn is TIMED, and INVALID_ARGUMENT
   * if the time is before the turn's `event_time_ms`, or the type has no `on_alarm`. A time from there to
   * below `watermark_ms` is refused likewise, and makes the input late. */
  shoal_status (*set_alarm)(const struct shoal_turn* turn, int64_t time_ms);
  /* Returns a hash of the topic and partition of this turn's record, or of the type and id of the sender of
   * its reliable tell; otherwise 0. It is the same on every host and in every run. Allowed in every phase. */
  uint64_t (*origin)(const struct shoal_turn* turn);
  /* Declares that this turn's input belongs to a result that is still open. See `watermark_ms`. */
  void (*accept)(const struct shoal_turn* turn);
  /* Like `row_put`, but the row expires when event time exceeds `expires_ms` (since the Unix epoch), without
   * a turn. `row_seek` and `row_erase` do not find it in a TIMED turn whose `watermark_ms` is later, nor in
   * any turn once the shard's output watermark is. `row_put` makes it permanent again. Returns UNSUPPORTED
   * unless the turn is TIMED and the cluster version is at least 4, and INVALID_ARGUMENT if the time is
   * below `watermark_ms`. Like `set_alarm`, that makes the input late unless the time is before the turn's.
   */
  shoal_status (*row_put_expiring)(const struct shoal_turn* turn, const shoal_row* row, int64_t expires_ms);
} shoal_effects;

/* The host's memory for a message that `examine` has decoded, so that the turn of its record need not decode
 * it again. */
typedef struct shoal_decoded {
  uint32_t size;     /* sizeof(shoal_decoded) */
  uint32_t capacity; /* of `object`, in bytes */
  void* object;      /* aligned to 16 bytes */
  /* The module sets the following fields, which the host resets after the record's turn. A turn may be that
   * of another input or module, so it uses `object` only if it recognizes both `tag` and `body.data`. */
  const void* tag;
  shoal_bytes body;
  void (*destroy)(void* object); /* may be NULL; the host calls it before it resets the fields */
} shoal_decoded;

/* One call into a behaviour. */
typedef struct shoal_turn {
  uint32_t size; /* sizeof(shoal_turn) */
  shoal_phase phase;
  const shoal_effects* effects;
  void* state;                /* private to the host */
  shoal_bytes entity_id;      /* 1..1024 bytes */
  int64_t now_ns;             /* wall-clock time since the Unix epoch; constant during the turn */
  uint64_t random;            /* a random seed; constant during the turn */
  const shoal_record* record; /* the Kafka record that triggered this turn or its ordered ask, or NULL */
  uint32_t shard;
  uint32_t expects_reply; /* 1 if the message is an ask */
  uint32_t shard_count;   /* the number of shards of the entity's type */
  shoal_timing timing;
  /* Since the Unix epoch: the time of the Kafka record or alarm that has led to this turn, directly or
   * through tells, asks and replies; negative if there is none. */
  int64_t event_time_ms;
  /* In a TIMED turn, the earliest time whose alarm cannot have fired. It exceeds `event_time_ms` only for a
   * type with the flag JUDGES_LATENESS, if the input is behind the watermark of its partition. The host
   * discards such a turn, and treats the input as late, unless the turn calls `accept`, or passes the input
   * on towards a type downstream. */
  int64_t watermark_ms;
  shoal_decoded* decoded; /* may be NULL */
  uint32_t is_worker;     /* 1 if the entity is a worker, whose id is a number and not a key */
  uint32_t reserved;
} shoal_turn;

/* Values for shoal_message_type.flags. */
enum {
  SHOAL_MESSAGE_TYPE_ACCEPTS_NULL = 1u, /* accepts records with a null value */
  SHOAL_MESSAGE_TYPE_NAMES_ENTITY = 2u, /* the type's `entity_id` accepts this message */
  SHOAL_MESSAGE_TYPE_HAS_TIME = 4u,     /* the type's `event_time` accepts this message */
  SHOAL_MESSAGE_TYPE_EXACT_NUMBERS = 8u /* reads MessagePack's extension 74 as the JSON text of a number */
};

typedef struct shoal_message_type {
  uint32_t size; /* sizeof(shoal_message_type): also the stride of the table */
  uint32_t flags;
  const char* name;  /* `[A-Za-z][A-Za-z0-9_.-]{0,63}` */
  shoal_codec codec; /* the codec of its body */
  uint32_t reserved;
} shoal_message_type;

typedef struct shoal_event_type {
  uint32_t size; /* sizeof(shoal_event_type): also the stride of the table */
  uint32_t version;
  const char* name;
  shoal_codec codec;
  uint32_t reserved;
} shoal_event_type;

/* When the host starts a batch of one message. Frozen. */
typedef struct shoal_batch_limits {
  uint32_t size_max; /* 1..SHOAL_BATCH_SIZE_MAX inputs; 0 if the message is not batched */
  uint32_t wait_ms;  /* 0..SHOAL_BATCH_WAIT_MS_MAX: how long an input waits for the batch to fill */
} shoal_batch_limits;

/* One input of a batch. Frozen. */
typedef struct shoal_batch_item {
  const shoal_turn* turn; /* its own turn, in the phase BATCH */
  shoal_bytes body;
  shoal_status status; /* OK; the module sets UNDECODABLE for an item that it leaves out */
  uint32_t reserved;
} shoal_batch_item;

typedef uint32_t shoal_execution;
enum { SHOAL_EXECUTION_LANE = 0, SHOAL_EXECUTION_BLOCKING = 1 };

/* Values for shoal_entity_type.flags. */
enum {
  SHOAL_ENTITY_TYPE_ROWS = 1u,           /* its entities have rows */
  SHOAL_ENTITY_TYPE_JUDGES_LATENESS = 2u /* its handlers respect shoal_turn.watermark_ms */
};

typedef uint32_t shoal_stop_reason;
enum { SHOAL_STOP_REASON_STOPPED = 1, SHOAL_STOP_REASON_PASSIVATED = 2, SHOAL_STOP_REASON_SHUTDOWN = 3 };

/* An entity type. In its functions, `type` is the result of `configure`, and `slot` is the entity's
 * memory, which the host owns. Optional functions may be NULL. No exception may escape a function: catch
 * it and return FAILED. */
typedef struct shoal_entity_type {
  uint32_t size; /* sizeof(shoal_entity_type): also the stride of the table */
  shoal_execution execution;
  const char* name;        /* `[a-z][a-z0-9_-]{0,63}` */
  uint64_t slot_size;      /* bytes, 1..1 MiB */
  uint64_t slot_alignment; /* power of two, 1..4096 */
  uint32_t state_version;  /* the version that `save` writes; 0 without `save` */
  uint32_t message_count;  /* 1..4096 */
  const shoal_message_type* messages;
  const shoal_event_type* events; /* NULL if event_count is 0 */
  uint32_t event_count;
  shoal_codec state_codec; /* the codec of what `save` writes */

  /* Reads the type's configuration. Called once per loaded module, before the type's other functions.
   * Optional: without it, `type` is the module's instance. [control] */
  shoal_status (*configure)(void* instance, const shoal_config* config, const shoal_writer* error,
                            void** type);
  /* Frees the object that `configure` created. Optional. [control] */
  void (*release)(void* type);

  /* Filters each record before it is routed to an entity; the key may be null. Returns OK, or writes a
   * reason and returns DEAD_LETTER. Optional: without it, all records are accepted. */
  shoal_status (*admit)(void* type, const shoal_record* record, const shoal_writer* reason);
  /* Constructs an entity in `slot`. After a failure the slot must hold nothing, since `destroy` is not
   * called. */
  shoal_status (*construct)(void* type, void* slot, const shoal_turn* turn);
  void (*destroy)(void* type, void* slot);
  /* Handles one message. Any status other than OK discards the turn's effects. Unless it is UNDECODABLE
   * or RETRY, the host also destroys the entity. */
  shoal_status (*receive)(void* type, void* slot, const shoal_turn* turn, uint32_t message_index,
                          shoal_bytes body);
  /* Handles the outcome of an ask: a reply or an error. Optional. */
  shoal_status (*on_reply)(void* type, void* slot, const shoal_turn* turn, const shoal_reply* reply,
                           const shoal_continuation* continuation);
  shoal_status (*on_timer)(void* type, void* slot, const shoal_turn* turn, shoal_bytes name,
                           const shoal_continuation* continuation);                   /* optional */
  shoal_status (*on_receive_timeout)(void* type, void* slot, const shoal_turn* turn); /* optional */
  shoal_status (*on_reminder)(void* type, void* slot, const shoal_turn* turn, shoal_bytes name,
                              const shoal_continuation* continuation); /* optional */
  /* The last turn before `destroy`. Optional. */
  shoal_status (*on_stop)(void* type, void* slot, const shoal_turn* turn, shoal_stop_reason reason);
  /* Applies one event of the given version to the state. Required if the type has events. */
  shoal_status (*apply)(void* type, void* slot, uint32_t event_index, uint32_t version, shoal_bytes event);
  /* Writes the state in version `state_version`. Optional. */
  shoal_status (*save)(void* type, const void* slot, const shoal_writer* writer);
  /* Reads a state of the given version into a constructed slot. Optional. */
  shoal_status (*load)(void* type, void* slot, uint32_t state_version, const shoal_reader* reader);
  /* Writes the state as one JSON value, for display. Optional. */
  shoal_status (*describe)(void* type, const void* slot, const shoal_writer* writer);

  uint32_t state_version_min; /* the oldest version that `save_as` writes; 0 without `save_as` */
  uint32_t flags;
  /* Writes the state in an older version, from `state_version_min` to `state_version` - 1, so that an
   * earlier build of the module can load it. Optional: without it, an increase of `state_version` cannot
   * be rolled back. */
  shoal_status (*save_as)(void* type, const void* slot, uint32_t state_version, const shoal_writer* writer);
  /* Writes a row as one JSON object with the members "map", "key" and "value", for display. Optional. */
  shoal_status (*describe_row)(void* type, const shoal_row* row, const shoal_writer* writer);

  /* The next three functions let an operator change data. They are optional. The JSON is untrusted: to
   * reject it, return UNDECODABLE with an error that names the field. */
  /* The inverse of `describe`: reads a whole state into a newly constructed slot. `former` is the object that
   * it will replace, or NULL, and supplies whatever `save` writes but `describe` omits. */
  shoal_status (*parse)(void* type, void* slot, const void* former, shoal_bytes json,
                        const shoal_writer* error);
  /* Writes the key of the row for which `describe_row` shows this "map" and this "key". */
  shoal_status (*parse_row_key)(void* type, shoal_bytes map, shoal_bytes json, const shoal_writer* key,
                                const shoal_writer* error);
  /* Gives the row with a key from `parse_row_key` this "value", or erases it if `json` is null. It may call
   * only `set_error` and the row functions. */
  shoal_status (*set_row)(void* type, const shoal_turn* turn, shoal_bytes key, shoal_bytes json);

  /* Writes the id of the entity that a message with the flag NAMES_ENTITY is for, or nothing if it names
   * none. The result must depend only on `body`, which is not null. Returns the status of `id`'s `write`, or
   * UNDECODABLE or FAILED with an error. Optional. [any-thread] */
  shoal_status (*entity_id)(void* type, uint32_t message_index, shoal_bytes body, const shoal_writer* id,
                            const shoal_writer* error);

  /* The next two functions are optional. */
  /* Gets the time of a message with the flag HAS_TIME, since the Unix epoch; negative if it has none. Unless
   * `id` is NULL, it also does the work of `entity_id`, whose rules apply in either case. [any-thread] */
  shoal_status (*event_time)(void* type, uint32_t message_index, shoal_bytes body, int64_t* time_ms,
                             const shoal_writer* id, const shoal_writer* error);
  /* Handles the entity's alarm, whose time is the turn's `event_time_ms`. The turn begins without an alarm.
   */
  shoal_status (*on_alarm)(void* type, void* slot, const shoal_turn* turn);

  /* Does the work of `event_time`, or of `entity_id` if `time_ms` is NULL, and may keep the decoded message
   * in `decoded`, unless that is NULL. Optional. [any-thread] */
  shoal_status (*examine)(void* type, uint32_t message_index, shoal_bytes body, int64_t* time_ms,
                          const shoal_writer* id, const shoal_writer* error, shoal_decoded* decoded);

  /* The next two fields are both set or both NULL. Only a blocking type may set them. */
  const shoal_batch_limits* batch_limits; /* one for each of `messages` */
  /* Handles 1 to `size_max` inputs of a batched message, instead of `receive`. They may be for different
   * entities, which are not constructed for it. One entity's inputs are in order. OK applies the effects of
   * all turns. Any other status discards them, and takes its reason from the first item's `set_error`: after
   * RETRY the inputs come again later, and otherwise each comes again alone, and then fails like a turn. */
  shoal_status (*receive_batch)(void* type, uint32_t message_index, shoal_batch_item* items, uint32_t count);
} shoal_entity_type;

/* The result of `get_factory("shoal.entity/1")`. */
typedef struct shoal_entity_factory {
  uint32_t size; /* sizeof(shoal_entity_factory) */
  uint32_t type_count;
  const shoal_entity_type* types;
} shoal_entity_factory;

#ifdef __cplusplus
}
#endif

#endif
