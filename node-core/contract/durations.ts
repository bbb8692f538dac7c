/** Units of time in milliseconds, and how long mail relays keep things. */
export const MINUTE = 60_000
export const HOUR = 60 * MINUTE
export const DAY = 24 * HOUR

/** The defaults of a chatmail relay. An operator can change them, and a full mailbox drops mail earlier. */
export const relayRetention = {
  mail: 20 * DAY,
  /** For a mail of more than 200 kB. */
  largeMail: 7 * DAY,
  /** For an address that nobody logs in to. */
  address: 90 * DAY,
} as const

/** How late an answer can come. It is repeated for as long as the asker's address lasts, and the last copy must still be read. */
export const LATEST_ANSWER_MS = relayRetention.address + 30 * DAY
