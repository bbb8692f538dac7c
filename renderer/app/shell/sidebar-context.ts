import { createContext } from 'react'

/** Where the sidebar has no room for the library's list, which is then a page of its own. The style sheets repeat it. */
export const narrowWindow = '(max-width: 60rem)'

/** The sidebar's scrolling part, once it is there. */
export const SidebarScroller = createContext<HTMLElement | null>(null)
