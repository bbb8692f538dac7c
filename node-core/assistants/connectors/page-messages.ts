/** The text of the public page. It is put into HTML as it is. */

const en = {
  title: 'Connect to VIVIM',
  enter: 'In VIVIM, open Settings, “API and assistants”, then “Connect Claude or ChatGPT”, and enter this number:',
  name: 'The app calls itself',
  host: 'Access goes to',
  note: 'Keep this page open. It continues once you have answered in VIVIM, and never asks for a passphrase.',
  closed:
    'VIVIM is not expecting a request. In VIVIM, open Settings, “API and assistants”, then “Connect Claude or ChatGPT”, and start there.',
  away: 'VIVIM is not answering. Is its computer on? This page keeps trying.',
  done: 'This request is finished. You can close this page.',
  failed: 'The app’s request was refused. Nothing was connected.',
  noScript: 'This page needs JavaScript.',
}

export const pageMessages = {
  en,
  de: {
    title: 'Mit VIVIM verbinden',
    enter:
      'Öffne in VIVIM die Einstellungen, „API und Assistenten“, dann „Claude oder ChatGPT verbinden“, und gib diese Zahl ein:',
    name: 'Die App nennt sich',
    host: 'Zugriff erhält',
    note: 'Lass diese Seite offen. Sie fährt fort, sobald du in VIVIM geantwortet hast, und fragt nie nach einer Passphrase.',
    closed:
      'VIVIM erwartet keine Anfrage. Öffne in VIVIM die Einstellungen, „API und Assistenten“, dann „Claude oder ChatGPT verbinden“, und starte dort.',
    away: 'VIVIM antwortet nicht. Ist der Computer eingeschaltet? Diese Seite versucht es weiter.',
    done: 'Diese Anfrage ist abgeschlossen. Du kannst die Seite schließen.',
    failed: 'Die Anfrage der App wurde abgelehnt. Es wurde nichts verbunden.',
    noScript: 'Diese Seite braucht JavaScript.',
  },
  es: {
    title: 'Conectar con VIVIM',
    enter: 'En VIVIM, abre Ajustes, «API y asistentes», luego «Conectar Claude o ChatGPT», e introduce este número:',
    name: 'La app dice llamarse',
    host: 'El acceso es para',
    note: 'Deja esta página abierta. Continúa cuando respondas en VIVIM y nunca pide una frase de contraseña.',
    closed:
      'VIVIM no espera ninguna solicitud. En VIVIM, abre Ajustes, «API y asistentes», luego «Conectar Claude o ChatGPT», y empieza allí.',
    away: 'VIVIM no responde. ¿Está encendido su ordenador? Esta página lo sigue intentando.',
    done: 'Esta solicitud ha terminado. Puedes cerrar la página.',
    failed: 'Se rechazó la solicitud de la app. No se conectó nada.',
    noScript: 'Esta página necesita JavaScript.',
  },
  ja: {
    title: 'VIVIM に接続',
    enter: 'VIVIM の「設定」の「API とアシスタント」で「Claude または ChatGPT を接続」を開き、この番号を入力してください。',
    name: 'アプリが名乗る名前',
    host: 'アクセスを受け取る先',
    note: 'このページは開いたままにしてください。VIVIM で回答すると先に進みます。パスフレーズを尋ねることはありません。',
    closed:
      'VIVIM はリクエストを待っていません。VIVIM の「設定」の「API とアシスタント」で「Claude または ChatGPT を接続」を開き、そこから開始してください。',
    away: 'VIVIM が応答しません。コンピューターの電源は入っていますか？このページは再試行を続けます。',
    done: 'このリクエストは完了しました。ページを閉じてかまいません。',
    failed: 'アプリのリクエストは拒否されました。何も接続されていません。',
    noScript: 'このページには JavaScript が必要です。',
  },
  ar: {
    title: 'الاتصال بـ VIVIM',
    enter: 'في VIVIM، افتح الإعدادات ثم «واجهة API والمساعدون» ثم «ربط Claude أو ChatGPT»، وأدخل هذا الرقم:',
    name: 'يسمّي التطبيق نفسه',
    host: 'يُمنح الوصول إلى',
    note: 'أبقِ هذه الصفحة مفتوحة. ستتابع بعد أن تجيب في VIVIM، ولن تطلب عبارة مرور أبدًا.',
    closed:
      'لا ينتظر VIVIM أي طلب. في VIVIM، افتح الإعدادات ثم «واجهة API والمساعدون» ثم «ربط Claude أو ChatGPT»، وابدأ من هناك.',
    away: 'لا يستجيب VIVIM. هل حاسوبه يعمل؟ تواصل هذه الصفحة المحاولة.',
    done: 'انتهى هذا الطلب. يمكنك إغلاق الصفحة.',
    failed: 'رُفض طلب التطبيق. لم يُربط شيء.',
    noScript: 'تحتاج هذه الصفحة إلى JavaScript.',
  },
} satisfies Record<string, typeof en>
