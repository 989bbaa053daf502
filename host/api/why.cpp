#include "host/api/why.hpp"

namespace shoal::management {

void describe(Fields& fields, WhyQuery& query) {
  fields
      .add("about", query.about,
           "HOST, TYPE, TYPE/SHARD, TOPIC/PARTITION, or TYPE, a space and a percent-encoded ID. By default, "
           "the whole cluster.")
      .range(0, 4'096)
      .optional();
}

void describe(Fields& fields, Fact& fact) {
  fields.name("Fact", "Something that a member knows about the subject, for people. The wording may change.");
  fields.add("name", fact.name, "What the fact is about.");
  fields.add("value", fact.value, "The fact.");
}

void describe(Fields& fields, Why& why) {
  fields.name("Why", "What is wrong with the cluster or one of its parts, according to all members.");
  fields.add("about", why.about, "The subject, as in the request. Empty for the cluster.");
  fields.add("kind", why.kind, "The kind of subject.")
      .one_of({"cluster", "host", "type", "shard", "partition", "entity"});
  fields.add("summary", why.summary, "The answer in one sentence.");
  fields.add("facts", why.facts, "The state of the subject.");
  fields.add("event_time", why.event_time, "The timed types and sources that are connected to the subject.");
  fields.add("issues", why.issues, "The health issues that affect the subject, worst first.");
  fields.add("found", why.is_found, "Whether the entity exists. Absent if its shard cannot tell.").optional();
  fields.add("paused_sources", why.paused_sources, "The subject's paused sources. A pause is not an issue.")
      .optional();
  fields.add("unanswered", why.unanswered, "The members that did not reply within a second.");
}

}  // namespace shoal::management
