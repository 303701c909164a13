"""Agreement in synchronous rounds.

flood_set and early_stopping tolerate crashes. om and sm tolerate traitors, with oral and with
signed messages. The others reduce one problem to another: ic_from_bg, c_from_ic, bg_from_c,
bg_from_ic, c_from_bg and ic_from_c.
"""
