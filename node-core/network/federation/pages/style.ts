/** The public pages' only stylesheet, in the app's colours. The content security policy allows it by hash. */
export const style = `
:root { color-scheme: light dark; --ground: light-dark(#f4f2ec, #101214); --card: light-dark(#fffefc, #1b1e21);
  --ink: light-dark(#1d1f21, #e9e7e2); --soft: light-dark(#595c5f, #a9abab); --line: light-dark(#dedbd2, #2f3337);
  --accent: light-dark(#2a5a4c, #86c5b0); --tint: light-dark(#e0ebe5, #1d302b) }
* { box-sizing: border-box }
body { max-width: 46rem; margin: 0 auto; padding: 0 1rem; background: var(--ground); color: var(--ink);
  font: 1rem/1.6 ui-sans-serif, system-ui, "Segoe UI", Roboto, "Noto Sans", sans-serif; overflow-wrap: anywhere }
body > header { display: flex; justify-content: space-between; align-items: baseline; padding: 1.25rem .25rem }
body > footer, nav { padding: 1rem 0 2rem; text-align: center }
a { color: var(--accent); text-underline-offset: .15em }
h1, h2 { margin: 1rem 0 .5rem; font: 600 1.75rem/1.25 ui-serif, "Iowan Old Style", Palatino, "Noto Serif", Georgia, serif }
h2 { font-size: 1.3rem }
h3 { margin: 1.25rem 0 .25rem; font-size: 1.05rem }
h2 a, .byline a { color: inherit; text-decoration: none }
h2 a:hover, .byline a:hover { text-decoration: underline }
p, ul, ol, pre, table, blockquote, figure { margin: .6rem 0 }
code { padding: .1em .3em; border-radius: .3rem; background: var(--ground); font: .875em/1.55 ui-monospace, Menlo, Consolas, monospace }
pre { padding: .8rem 1rem; border-radius: .5rem; background: var(--ground); white-space: pre-wrap; direction: ltr; font-size: 1em }
pre code { display: block; padding: 0 }
blockquote { padding-inline-start: 1rem; border-inline-start: 3px solid var(--line); color: var(--soft) }
table { width: 100%; border-collapse: collapse; font-size: .9375rem }
th, td { padding: .4rem .6rem; border-bottom: 1px solid var(--line); text-align: start }
figure img { max-width: 100%; border-radius: .5rem }
summary { margin-top: 1rem; padding: .6rem 1rem; border-radius: .5rem; background: light-dark(#f9ecd9, #33260f); cursor: pointer }
.brand { color: var(--accent); font-weight: 700; letter-spacing: .14em; text-decoration: none }
.soft { color: var(--soft); font-size: .875rem }
.card { margin-bottom: 1rem; padding: clamp(1rem, 4vw, 1.75rem); border: 1px solid var(--line); border-radius: .9rem; background: var(--card) }
.card > :last-child { margin-bottom: 0 }
.byline { display: flex; gap: .75rem; align-items: center; line-height: 1.35 }
.byline > div { flex: 1 }
.when { float: right }
.unseen { position: absolute; width: 1px; height: 1px; overflow: hidden; clip-path: inset(50%) }
.avatar { display: grid; flex: none; place-items: center; width: 2.4em; height: 2.4em; border-radius: 50%; object-fit: cover;
  background: var(--accent); color: var(--card); font-size: 1.1rem; font-weight: 600 }
.profile { background: linear-gradient(var(--tint) 4.5rem, var(--card) 0) }
.profile .avatar { outline: 4px solid var(--card); font-size: 2.25rem }
.profile h1 { margin-bottom: 0 }
.bio { white-space: pre-line }
.address { user-select: all }
.turn { margin-top: 1.1rem }
.prompt { padding: .7rem 1rem .2rem; border-radius: .7rem; background: var(--tint) }
.label { margin: .2rem 0 -.25rem; color: var(--accent); font-family: inherit; font-size: .8125rem; font-weight: 600 }
.counts { display: flex; flex-wrap: wrap; gap: .25rem 1.25rem; margin-top: 1.1rem; padding-top: .9rem; border-top: 1px solid var(--line) }
.counts b { color: var(--ink) }
`
