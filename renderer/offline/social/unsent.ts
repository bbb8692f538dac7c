/** The mark on a result that exists only on this device. It has its own file, so that screens load no offline code. */
export const unsentMark = { unsent: true } as const

export const isUnsent = (result: object): boolean => 'unsent' in result
