/** In UTF-16 code units. A longer formula is shown as its source. */
export const LONGEST_FORMULA = 10_000

/** Disables commands such as `\href` and `\htmlStyle`. Errors throw, because KaTeX would show them with an inline style. */
export const texOptions = { throwOnError: true, strict: 'ignore', trust: false, maxSize: 20, maxExpand: 500 } as const

/** In TeX, `%` starts a comment. Models mean a percentage if it follows a figure, or stands within braces on its line. */
export const texOf = (source: string): string => source.replace(/(?<=[\d}] ?)%|(?<!\\)%(?=[^{}\n]{0,200}\})/g, '\\%')
