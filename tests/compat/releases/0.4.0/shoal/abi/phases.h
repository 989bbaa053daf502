/* Shoal module ABI: the effects that each life-cycle phase allows.
 *
 * Both hosts and the testkit enforce this table. An effect that is called in any other phase returns
 * SHOAL_STATUS_WRONG_PHASE. `set_error`, `traceparent`, `request_id` and `origin` are always allowed. */
#ifndef SHOAL_ABI_PHASES_H
#define SHOAL_ABI_PHASES_H

#include "shoal/abi/entity.h"

#ifdef __cplusplus
extern "C" {
#endif

typedef uint32_t shoal_effect;
enum {
  SHOAL_EFFECT_REPLY = 0,
  SHOAL_EFFECT_REPLY_TOKEN = 1,
  SHOAL_EFFECT_REPLY_TO = 2,
  SHOAL_EFFECT_EMIT = 3,
  SHOAL_EFFECT_TELL = 4,
  SHOAL_EFFECT_ASK = 5,
  SHOAL_EFFECT_FORWARD = 6,
  SHOAL_EFFECT_DEAD_LETTER = 7,
  SHOAL_EFFECT_SET_TIMER = 8,
  SHOAL_EFFECT_CANCEL_TIMER = 9,
  SHOAL_EFFECT_SET_RECEIVE_TIMEOUT = 10,
  SHOAL_EFFECT_STASH = 11,
  SHOAL_EFFECT_UNSTASH = 12,
  SHOAL_EFFECT_PERSIST = 13,
  SHOAL_EFFECT_SET_REMINDER = 14,
  SHOAL_EFFECT_CANCEL_REMINDER = 15,
  SHOAL_EFFECT_PASSIVATE = 16,
  SHOAL_EFFECT_STOP = 17,
  SHOAL_EFFECT_ERASE = 18,
  SHOAL_EFFECT_READ = 19,
  SHOAL_EFFECT_ROW_SEEK = 20,
  SHOAL_EFFECT_ROW_PUT = 21,
  SHOAL_EFFECT_ROW_ERASE = 22,
  SHOAL_EFFECT_SET_ALARM = 23,
  SHOAL_EFFECT_COUNT = 24
};

#define SHOAL_PHASE_BIT(phase) (UINT32_C(1) << (phase))

/* The phases of ordinary turns, which handle a message, a reply, a timer, a reminder or an alarm. */
#define SHOAL_PHASES_TURN                                                              \
  (SHOAL_PHASE_BIT(SHOAL_PHASE_RECEIVE) | SHOAL_PHASE_BIT(SHOAL_PHASE_REPLY) |         \
   SHOAL_PHASE_BIT(SHOAL_PHASE_TIMER) | SHOAL_PHASE_BIT(SHOAL_PHASE_RECEIVE_TIMEOUT) | \
   SHOAL_PHASE_BIT(SHOAL_PHASE_REMINDER) | SHOAL_PHASE_BIT(SHOAL_PHASE_ALARM))

/* Returns a bit mask of the phases that allow `effect`, or 0 for an unknown effect. */
static inline uint32_t shoal_effect_phases(shoal_effect effect) {
  switch (effect) {
    case SHOAL_EFFECT_REPLY:
    case SHOAL_EFFECT_FORWARD:
    case SHOAL_EFFECT_DEAD_LETTER:
      return SHOAL_PHASE_BIT(SHOAL_PHASE_RECEIVE) | SHOAL_PHASE_BIT(SHOAL_PHASE_BATCH);
    case SHOAL_EFFECT_REPLY_TOKEN:
    case SHOAL_EFFECT_STASH:
      return SHOAL_PHASE_BIT(SHOAL_PHASE_RECEIVE); /* these refer to the turn's message */
    case SHOAL_EFFECT_REPLY_TO:
      return SHOAL_PHASES_TURN | SHOAL_PHASE_BIT(SHOAL_PHASE_STOP);
    case SHOAL_EFFECT_EMIT:
    case SHOAL_EFFECT_TELL:
      return SHOAL_PHASES_TURN | SHOAL_PHASE_BIT(SHOAL_PHASE_STOP) | SHOAL_PHASE_BIT(SHOAL_PHASE_BATCH);
    case SHOAL_EFFECT_SET_TIMER:
    case SHOAL_EFFECT_SET_RECEIVE_TIMEOUT:
    case SHOAL_EFFECT_SET_REMINDER:
    case SHOAL_EFFECT_CANCEL_REMINDER:
      return SHOAL_PHASES_TURN | SHOAL_PHASE_BIT(SHOAL_PHASE_CONSTRUCT);
    case SHOAL_EFFECT_ASK:
    case SHOAL_EFFECT_CANCEL_TIMER:
    case SHOAL_EFFECT_UNSTASH:
    case SHOAL_EFFECT_PERSIST:
    case SHOAL_EFFECT_PASSIVATE:
    case SHOAL_EFFECT_STOP:
    case SHOAL_EFFECT_ERASE:
    case SHOAL_EFFECT_ROW_PUT:
    case SHOAL_EFFECT_ROW_ERASE:
      return SHOAL_PHASES_TURN;
    case SHOAL_EFFECT_SET_ALARM:
      return SHOAL_PHASE_BIT(SHOAL_PHASE_RECEIVE) | SHOAL_PHASE_BIT(SHOAL_PHASE_ALARM);
    case SHOAL_EFFECT_READ:
      return SHOAL_PHASES_TURN | SHOAL_PHASE_BIT(SHOAL_PHASE_CONSTRUCT) | SHOAL_PHASE_BIT(SHOAL_PHASE_STOP) |
             SHOAL_PHASE_BIT(SHOAL_PHASE_BATCH);
    case SHOAL_EFFECT_ROW_SEEK:
      return SHOAL_PHASES_TURN | SHOAL_PHASE_BIT(SHOAL_PHASE_STOP);
    default:
      return 0;
  }
}

#ifdef __cplusplus
}
#endif

#endif
