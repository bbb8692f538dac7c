/** Decides when a tab's conversation is saved without a click. Invariant: a page that does not change causes no request to its site. */

export interface PageState {
  /** Undefined if no conversation is open, or a temporary one. */
  conversation: string | undefined
  /** The length of the page's text, and something that changes when that text does. */
  length: number
  ending: string
  isAnswering: boolean
}

/**
 * `unchanged`: the site was asked in vain. `later`: VIVIM is not running. `never`: the conversation is deleted or temporary.
 * `waitMs`: the site's rate limit holds up the save for this long.
 */
export type SaveResult = 'saved' | 'unchanged' | 'unfinished' | 'later' | 'never' | { waitMs: number }

const QUIET_MS = 2000
/** A page with a clock in it is never quiet. */
const MAX_WAIT_MS = 60_000
/** More characters than a clock or a counter adds. */
const GROWTH = 20
/** The least time between two saves of a conversation, and between tries while VIVIM is not running. */
const GAP_MS = 10_000
const RETRY_MS = 60_000
/** A longer timer would overflow, and fire at once. The background script then names the rest of the wait. */
const MAX_TIMER_MS = 2 ** 30
const MAX_REMEMBERED = 200

export class SaveSchedule {
  #page: PageState = { conversation: undefined, length: 0, ending: '', isAnswering: false }
  /** Endings that were saved. Scrolling brings them back, because pages unmount turns. */
  #saved: string[] = []
  #changedAt = 0
  /** Since when a save has been waiting for the page to become quiet. */
  #waitsSince: number | undefined
  #notBefore = 0
  /** The greatest length at a save of this conversation. */
  #longest = 0
  /** False after a request that brought nothing, so that a clock or an animation in the page causes no more. */
  #expectsNews = true
  #isExcluded = false

  /** The person typed or clicked. */
  noteInput(): void {
    this.#expectsNews = true
  }

  /** Returns the milliseconds until a save is due, or undefined if none is. */
  observe(page: PageState, now: number): number | undefined {
    const before = this.#page
    const hasMoved = page.conversation !== before.conversation
    this.#page = page
    if (hasMoved || before.isAnswering || page.ending !== before.ending) this.#changedAt = now
    if (hasMoved) [this.#notBefore, this.#isExcluded, this.#longest, this.#waitsSince] = [0, false, 0, undefined]
    // An answer may come long after the prompt, when a request has already been in vain.
    if (page.length > this.#longest + GROWTH) this.#expectsNews = true
    if (hasMoved || page.isAnswering) [this.#saved, this.#expectsNews] = [[], true]
    if (!page.conversation || page.isAnswering || this.#isExcluded || !this.#expectsNews || this.#saved.includes(page.ending)) {
      this.#waitsSince = undefined
      return undefined
    }
    this.#waitsSince ??= now
    return Math.max(0, Math.min(this.#changedAt + QUIET_MS, this.#waitsSince + MAX_WAIT_MS) - now, this.#notBefore - now)
  }

  /** Records the result of saving the page that was last observed. */
  finish(result: SaveResult, now: number): void {
    const retryMs = typeof result === 'object' ? Math.min(result.waitMs, MAX_TIMER_MS) : result === 'later' ? RETRY_MS : undefined
    this.#notBefore = now + Math.max(retryMs ?? 0, GAP_MS)
    this.#waitsSince = undefined
    this.#longest = Math.max(this.#longest, this.#page.length)
    this.#isExcluded = result === 'never'
    this.#expectsNews = result !== 'unchanged'
    if (retryMs === undefined) this.#saved = [...this.#saved.slice(-MAX_REMEMBERED), this.#page.ending]
  }
}
