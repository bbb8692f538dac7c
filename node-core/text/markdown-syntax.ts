/** The extensions of CommonMark with which every text is parsed. */
import { cjkFriendlyExtension } from 'micromark-extension-cjk-friendly'
import { gfmStrikethroughCjkFriendly } from 'micromark-extension-cjk-friendly-gfm-strikethrough'
import { gfm } from 'micromark-extension-gfm'

type Syntax = ReturnType<typeof gfm>

/** One tilde marks a range or an estimate, as in `2~3`. */
const tildes = { singleTilde: false }

/** Chinese, Japanese and Korean put a letter right after bold text that ends with punctuation, which CommonMark refuses. */
const cjk = [cjkFriendlyExtension(), gfmStrikethroughCjkFriendly(tildes)]
const github = gfm(tildes)

export const markdownSyntax: Syntax[] = [github, ...cjk]

const textWithoutAddresses: Syntax['text'] = Object.fromEntries(
  Object.entries(github.text ?? {}).filter(
    ([, constructs]) => ![constructs].flat().some((one) => one?.name?.endsWith('Autolink')),
  ),
)

/** A character reference can stand for any part of an address. */
export const mayHaveAddress = (text: string): boolean => /@|www|http|&#?\w+;/i.test(text)

/**
 * Parses `text` as {@link markdownSyntax} does, in less time. GitHub's extensions try each word as an address and each line as a
 * table, so they are left out where neither can occur. Tables are their only `flow` construct.
 */
export const syntaxFor = (text: string): Syntax[] => [
  { ...github, ...(!mayHaveAddress(text) && { text: textWithoutAddresses }), ...(!/\||:-|-:/.test(text) && { flow: {} }) },
  ...cjk,
]
