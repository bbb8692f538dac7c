/** Finds hashtags and mentions in the text that a person wrote. */
const MAX_MATCHES = 20
// The sign comes before the lookbehind, which would otherwise run at every character.
const hashtag = /#(?<![\p{L}\p{N}_/&#=]#)([\p{L}\p{M}\p{N}_]{1,100})/gu
const mention = /@(?<![\p{L}\p{N}_/@.]@)(\w(?:[\w.-]{0,126}\w)?(?:@[a-z\d](?:[a-z\d.-]{0,251}[a-z\d])?(?::\d{1,5})?)?)/giu

export const foldTag = (tag: string): string => tag.replace(/^#/, '').normalize('NFKC').toLowerCase()

function matches(text: string, pattern: RegExp): string[] {
  const found = new Set<string>()
  for (const [, match = ''] of text.replace(/`[^`]*`/g, ' ').matchAll(pattern)) {
    if (found.size === MAX_MATCHES) break
    found.add(foldTag(match))
  }
  return [...found]
}

/** Lower case, without the #. Code, URL fragments and plain numbers are not hashtags. */
export const hashtagsIn = (text: string): string[] =>
  text.includes('#') ? matches(text, hashtag).filter((tag) => /\p{L}/u.test(tag)) : []
/** `name` or `name@host`, in lower case. */
export const mentionsIn = (text: string): string[] => (text.includes('@') ? matches(text, mention) : [])
/** Text at even positions, and the names of mentions at odd ones. */
export const splitAtMentions = (text: string): string[] => text.split(mention)
