/** The line by which a continued session names its source. It is message text, so it survives every program's format. */

export const sourceLine = (conversation: string): string => `[Continued from VIVIM conversation ${conversation}]`

/** The source's id, if `text` starts with the line. */
export const sourceIn = (text: string): string | undefined =>
  /^\[Continued from VIVIM conversation ([a-z0-9]{26})\]\n/.exec(text)?.[1]

/** The first line of each quotation that is not the person's or the model's own text. An import looks for them. */
export const quotedHeadings = {
  call: 'Earlier tool call, quoted:',
  result: 'Earlier tool result, quoted:',
  system: 'Earlier system prompt, quoted:',
} as const

/** Budgets in characters. An agent's session gets about 50,000 tokens, and a prompt fits the message box of a web chat. */
export const continuationBudgets = { session: 200_000, prompt: 30_000, file: 2_000_000 } as const
