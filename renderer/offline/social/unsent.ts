/** The mark on a result that exists only on this device. It has its own file, so that screens load no offline code. */
export const unsentMark = { unsent: true } as const

export const isUnsent = (result: object): boolean => 'unsent' in result

/** Begins the place of a text that was typed before the node's draft could be read. Such a text never leaves the device. */
export const EARLY = 'early '
