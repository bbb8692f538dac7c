/** Decides when a tab's conversation is saved without a click. Invariant: a page that does not change causes no request to its site. */

export interface PageState {
  /** Undefined if no conversation is open, or a temporary one. */
  conversation: string | undefined
  /** The end of the conversation's text, if the page marks its turns. */
  ending: string | undefined
  isAnswering: boolean
}

/** `unchanged`: the site was asked in vain. `later`: VIVIM is not running. `never`: the conversation is deleted or temporary. */
export type SaveResult = 'saved' | 'unchanged' | 'unfinished' | 'later' | 'never'

const QUIET_MS = 2000
/** The least time between two saves of a conversation, and between tries while VIVIM is not running. */
const GAP_MS = 10_000
const RETRY_MS = 60_000
const MAX_REMEMBERED = 200

export class SaveSchedule {
  #page: PageState = { conversation: undefined, ending: undefined, isAnswering: false }
  /** Endings that were saved. Scrolling brings them back, because pages unmount turns. */
  #saved: (string | undefined)[] = []
  #changedAt = 0
  #notBefore = 0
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
    if (hasMoved) [this.#notBefore, this.#isExcluded] = [0, false]
    if (hasMoved || page.isAnswering) [this.#saved, this.#expectsNews] = [[], true]
    if (!page.conversation || page.isAnswering || this.#isExcluded || !this.#expectsNews || this.#saved.includes(page.ending))
      return undefined
    return Math.max(0, this.#changedAt + QUIET_MS - now, this.#notBefore - now)
  }

  /** Records the result of saving the page that was last observed. */
  finish(result: SaveResult, now: number): void {
    this.#notBefore = now + (result === 'later' ? RETRY_MS : GAP_MS)
    this.#isExcluded = result === 'never'
    this.#expectsNews = result !== 'unchanged'
    if (result !== 'later') this.#saved = [...this.#saved.slice(-MAX_REMEMBERED), this.#page.ending]
  }
}
