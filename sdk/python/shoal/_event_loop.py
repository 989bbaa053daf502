"""The asyncio loop on which a module's coroutines run."""

import contextlib
import inspect
import threading
import time
from collections.abc import Awaitable, Callable
from typing import TYPE_CHECKING, Any

from ._errors import Retry
from ._turn import Turn

if TYPE_CHECKING:
    import asyncio


async def _outcome(awaitable: Awaitable[object]) -> tuple[object, BaseException | None]:
    # asyncio would drop the traceback of a timeout or a cancellation, and stop its loop for a SystemExit.
    try:
        return await awaitable, None
    except BaseException as error:
        return None, error


def _cause_of(error: BaseException) -> BaseException:
    """Return a task group's first failure. That is a `Retry` only if the group has no other."""
    while isinstance(error, BaseExceptionGroup):
        error = (error.split(Retry)[1] or error).exceptions[0]
    return error


class EventLoop:
    """A loop with its own thread, which starts with the first coroutine and runs in `scope`. Thread safe."""

    _loop: "asyncio.AbstractEventLoop"

    def __init__(self, scope: Callable[[], contextlib.AbstractContextManager[None]]) -> None:
        self._thread = threading.Thread(target=self._serve, args=[scope], name="shoal-asyncio", daemon=True)
        self._lock = threading.Lock()
        self._clock: int | None = None  # measures the thread's processor time
        self._probed_s: float | None = None  # on that clock, while a probe is unanswered

    def result_of(self, value: object, *turns: Turn) -> Any:
        """Return a call's result, and wait for it if it is awaitable. Meanwhile it may use the turns."""
        if not inspect.isawaitable(value):
            return value
        import asyncio  # late, because it loads OpenSSL, and slows every start

        with self._lock:
            if self._thread.ident is None:
                self._loop = asyncio.new_event_loop()
                self._runner = asyncio.Runner(loop_factory=lambda: self._loop)
                self._closing = self._loop.create_future()
                self._thread.start()
        for turn in turns:
            turn._share(self._thread.ident or 0)
        result, error = asyncio.run_coroutine_threadsafe(_outcome(value), self._loop).result()
        if error is not None:
            raise _cause_of(error)
        return result

    def stuck_thread(self, limit_s: float) -> int | None:
        """Return the loop's thread once for each `limit_s` that it computes without running a probe."""
        with contextlib.suppress(OSError, RuntimeError):  # the loop has ended
            if self._clock is not None:
                used_s, probed_s = time.clock_gettime(self._clock), self._probed_s
                if probed_s is None or used_s - probed_s >= limit_s:
                    # An interrupt gets a new probe too, because it may hit the previous one.
                    self._probed_s = used_s
                    self._loop.call_soon_threadsafe(setattr, self, "_probed_s", None)
                    return None if probed_s is None else self._thread.ident
        return None

    def close(self, timeout_s: float) -> bool:
        """Cancel the remaining tasks. Returns whether they have ended in time."""
        if self._thread.is_alive():
            self._loop.call_soon_threadsafe(self._closing.set_result, None)
            self._thread.join(timeout_s)
        return not self._thread.is_alive()

    def _serve(self, scope: Callable[[], contextlib.AbstractContextManager[None]]) -> None:
        self._clock = time.pthread_getcpuclockid(threading.get_ident())
        with scope(), self._runner:
            while not self._closing.done():
                with contextlib.suppress(BaseException):  # a task has called `sys.exit` or `loop.stop`
                    self._loop.run_until_complete(self._closing)
