/** Tells the sentences of an answer that say something from those that do not. Pure. */

/** The words in which an agent announces, reports success or introduces a list. A sentence needs others to say anything. */
const filler = new Set(
  `a about address addressed after again all already also an and applied are as at be been both build builds by can change changed changes
  check checks ci clean cleanly code compile compiles complete completed correct correctly created did done everything excellent failure
  failures file files final finished first fix fixed fixes fmt following for format formatted formatting found four from full good great
  green had has have here i implement implementation implemented in including integration is issue issues it item items just key let lint
  linter linting ll look looks m made main me modified need new no now of ok okay on one overview pass passed passes passing perfect plan
  problem provide quick re ready remaining resolved result results right run s see several should so solution still success successful
  successfully suite summarize summary task tasks test tests that the there these this those three to two unit update updated updates ve
  verified verify was we were what with work working works yes you your accomplished added bug root cause clear understand`.split(
    /\s+/,
  ),
)
const wordsIn = (text: string): string[] =>
  text.toLowerCase().match(/[\p{sc=Han}\p{sc=Katakana}]{1,2}|\p{L}[\p{L}\p{N}_]*/gu) ?? []
export const substanceOf = (text: string): number => wordsIn(text).filter((word) => !filler.has(word)).length

/** An announcement, an offer or a suggestion tells what may happen, and not what did. */
export const intention =
  /^(?:(?:now|next|first|but|so),? )?(?:let me|let['’]s|i['’]ll|i will|i need to|would you|want me|do you want|if you|try running|try it)\b/i

/** A remark on the checks or to the user. It is left out of a report that has anything else. */
export const aside =
  /^(?:(?:(?:done|perfect|great)\W+)?(?:all (?:\w+ ){0,3}(?:tests|checks) (?:\w+ )?pass|ready to )|you(?:['’]re| are| raise) |good (?:catch|point|question))/i
