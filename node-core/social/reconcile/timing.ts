/** Summaries and answers wait this long for the rest of a burst of messages, and for its receipts to leave first. */
export const BATCH_MS = 750
