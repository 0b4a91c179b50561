// diagram-js maps non-Latin keys by position only if they type a letter. Some Thai keys type a vowel or
// tone mark (as in Ctrl+Y), so this module fires the event again with the key's Latin letter.
function ThaiKeys(eventBus) {
  eventBus.on("keyboard.keydown", 2000, ({ keyEvent }) => {
    const [, letter] = /^Key([A-Z])$/.exec(keyEvent.code) ?? [];
    if (!letter || !/^\p{Mark}$/u.test(keyEvent.key)) return undefined;
    const { code, ctrlKey, metaKey, shiftKey, altKey } = keyEvent;
    const latinKeyEvent = new KeyboardEvent("keydown", { key: letter.toLowerCase(), code, ctrlKey, metaKey, shiftKey, altKey });
    return eventBus.fire("keyboard.keydown", { keyEvent: latinKeyEvent });
  });
}
ThaiKeys.$inject = ["eventBus"];

export const thaiKeys = { __init__: ["thaiKeys"], thaiKeys: ["type", ThaiKeys] };
