// A module that uses rows without linking shoal::msgpack.
#include "shoal/json.hpp"
#include "shoal/rows.hpp"
#include "shoal/shoal.hpp"

static_assert(MSGPACK_EMBED_STACK_SIZE == 0);

struct Note {
  int number = 0;
  SHOAL_FIELDS(Note, number)
};

struct Book {
  shoal::Deque<Note> notes{"notes"};
  SHOAL_FIELDS(Book, notes)
  void on(shoal::Context& ctx, const Note& note) { notes.push_back(ctx, note); }
};

SHOAL_MODULE("unlinked", "1.0.0", shoal::entity<Book>("book").on<Note>("note", shoal::json))
