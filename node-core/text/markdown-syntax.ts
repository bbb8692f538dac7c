/** The extensions of CommonMark with which every text is parsed. */
import { cjkFriendlyExtension } from 'micromark-extension-cjk-friendly'
import { gfmStrikethroughCjkFriendly } from 'micromark-extension-cjk-friendly-gfm-strikethrough'
import { gfm } from 'micromark-extension-gfm'

/** One tilde marks a range or an estimate, as in `2~3`. */
const tildes = { singleTilde: false }

/** Chinese, Japanese and Korean put a letter right after bold text that ends with punctuation, which CommonMark refuses. */
export const markdownSyntax: ReturnType<typeof gfm>[] = [gfm(tildes), cjkFriendlyExtension(), gfmStrikethroughCjkFriendly(tildes)]
